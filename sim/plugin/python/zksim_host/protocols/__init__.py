"""Runs a protocol that is written in Python.  All its nodes share one process.

    conversation   reads zksim's inputs, and calls the nodes
    simulator      the calls of the module zksim, which become outputs and questions
    program        loads the user's files, and finds their roles and names
    unreached      refuses code that nothing would call
    globals        gives each node its own global variables and class attributes
    values         turns messages, records and variables into JSON
    saved          turns a node's state into text for the explorer
    uses           finds out what a saved state may leave out
    locks          lets locks be copied and saved
"""
