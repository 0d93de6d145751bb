/* The operations of the clients, as bars. */
