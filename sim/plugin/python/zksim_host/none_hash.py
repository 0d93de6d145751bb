"""Before Python 3.12, hash(None) is an address.  It would decide the order of each set of tuples that hold None."""
import sys


def make_constant() -> None:
    """Call it before other imports, because a dict that already has the key None will no longer find it."""
    if sys.version_info >= (3, 12) or sys.implementation.name != "cpython":
        return
    try:
        import ctypes
        slot, usual = (ctypes.c_void_p.from_address(id(kind) + 15 * ctypes.sizeof(ctypes.c_void_p)) for kind in (type(None), object))  # tp_hash
        by_address, constant = (ctypes.cast(ctypes.pythonapi[name], ctypes.c_void_p).value for name in ("_Py_HashPointer", "PyThread_get_stacksize"))
    except (ImportError, AttributeError):
        return
    if slot.value == usual.value == by_address:
        slot.value = constant  # it takes no argument and returns 0
