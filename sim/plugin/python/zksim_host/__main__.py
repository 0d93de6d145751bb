"""zksim starts this as `python3 -B zksim_host FILE.py` or `python3 -B zksim_host --programs PROGRAM...`, with PYTHONHASHSEED=0."""
import os
import sys

if sys.version_info < (3, 9):
    print('{"fail":"a protocol needs Python 3.9 or later, and python3 is %d.%d"}' % sys.version_info[:2], flush=True)
    sys.exit(0)

package = os.path.dirname(os.path.abspath(__file__))
folder = os.path.dirname(package)
in_sources = os.path.normpath(os.path.join(folder, "..", "..", "live", "python"))
sys.path[:] = [folder if os.path.exists(os.path.join(folder, "zksim.py")) else in_sources, folder] + [
    entry for entry in sys.path if os.path.abspath(entry) != package]
sys.dont_write_bytecode = True

from zksim_host import none_hash  # noqa: E402

none_hash.make_constant()

if sys.argv[1] == "--programs":
    from zksim_host.programs import identities

    identities.install()

    from zksim_host.programs import router

    router.main(sys.argv[2:])

from zksim_host.protocols import conversation  # noqa: E402

conversation.main(sys.argv[1])
