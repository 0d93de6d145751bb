#error Write the protocol here.
