/* The logs of the servers, side by side. */
