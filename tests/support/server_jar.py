"""Makes copies of Debian's jar of Apache's server, and puts bugs into them."""
import functools
import re
import zipfile
from pathlib import Path

from harness import TOP
from java import compile_java, jars, jdk
from programs import FOLDER

JAR = Path("/usr/share/java/zookeeper.jar")


def add_libraries(folder):
    """Copies the jars that Debian's names in its manifest."""
    folder.mkdir(parents=True)
    with zipfile.ZipFile(JAR) as jar:
        manifest = re.sub(r"\r?\n ", "", jar.read("META-INF/MANIFEST.MF").decode())
    for library in (JAR.parent / name for name in re.search(r"Class-Path:(.*)", manifest)[1].split()):
        if library.exists():
            (folder / library.name).write_bytes(library.read_bytes())


def source_tree(name):
    target = FOLDER / name / "zookeeper-server/target"
    add_libraries(target / "lib")
    with zipfile.ZipFile(JAR) as jar:
        jar.extractall(target / "classes")
    return target / "classes/org/apache/zookeeper/server"


@functools.cache
def editor():
    """Compiles Edit.java, which takes much longer than an edit, and returns its class path."""
    compile_java(jars("asm", "asm-tree"), Path(TOP, "tests/java/Edit.java"), into="editor")
    return "editor:" + jars("asm", "asm-tree")


def edited(name, *edits):
    """Makes a source tree, and returns the option that runs it.  Classes are below org.apache.zookeeper.server.

    quorum/Leader.shutdown synchronized     the method holds its object's monitor
    DataTree.deleteNode skips setPzxid      its calls of that name do nothing, and give zero or null
    DataTree.createNode skips add#2         only the second of those calls does nothing
    DataTree.createNode looks-up getNode    its first contains() becomes getNode(its first argument) != null
    ../version/Info.MINOR = 9               the constant gets that value
    """
    jdk("java", "-XX:TieredStopAtLevel=1", "-cp", editor(), "Edit", source_tree(name), *edits)
    return f"--apache={name}"
