"""Turns values into JSON and back.

A value becomes two parts.  Its plain form is what diagrams and queries show: `{"term":3,"votes":["a"]}`.  Its shape holds the types that JSON lacks:
`["Ballot",{"votes":".set"}]`.  A shape is None, a tag, or a tag with the shapes of the parts.  A tag is the name of a user's class, or begins with a dot.

The sender may be another process that nobody trusts.  So a tag selects only a class of the user's files, or one of the types that are listed here.
"""
from __future__ import annotations

import collections
import datetime
import enum
import importlib
import itertools
import json
import math
import zlib
from typing import Any, Callable, Iterable

from zksim_host import failures

PLAIN = frozenset((int, str, bool, type(None)))
ONLY_STR, ONLY_INT = frozenset((str,)), frozenset((int,))
SEQUENCES: dict[type, str] = {list: ".list", tuple: ".tuple", set: ".set", frozenset: ".frozenset"}
BUILT_IN: dict[str, Any] = {"." + kind.__name__: kind for kind in (
    list, tuple, set, frozenset, dict, int, float, str, bool, bytes, bytearray, complex, collections.deque, collections.Counter, collections.OrderedDict)}
AS_TEXT = {".Decimal": "decimal", ".Fraction": "fractions", ".UUID": "uuid"}
AS_ISO_TEXT = (".datetime", ".date", ".time")
BASES = (int, float, str, bytes, list, tuple, set, frozenset, collections.Counter, collections.OrderedDict, dict, collections.deque)
DEPTH_SHOWN = 24
HEAP_TYPE = 1 << 9  # the flag of a class that is not built into the interpreter


def make_dumps() -> Callable[[Any], str]:
    """json.dumps() builds a new encoder for each call, which takes longer than encoding a message."""
    make = getattr(json.encoder, "c_make_encoder", None)
    if make is None:
        return json.JSONEncoder(separators=(",", ":"), check_circular=False).encode
    encode = make(None, None, quote, None, ":", ",", False, False, False)
    return lambda value: "".join(encode(value, 0))


quote: Callable[[str], str] = getattr(json.encoder, "encode_basestring_ascii")
dumps = make_dumps()


def attributes(value: Any) -> dict[str, Any]:
    found: dict[str, Any] = getattr(value, "__dict__", {})
    if hasattr(value, "__slots__"):
        names = [name for kind in reversed(type(value).__mro__) for name, slot in vars(kind).items() if type(slot).__name__ == "member_descriptor"]
        found = {**{name: getattr(value, name) for name in names if hasattr(value, name)}, **found}
    return found


def is_ordinary(kind: Any) -> bool:
    """Says whether an instance is no more than its attributes."""
    return not any(base.__flags__ & HEAP_TYPE == 0 or base in BASES for base in kind.__mro__[:-1]) and not issubclass(kind, enum.Enum)


def is_named_tuple(kind: type) -> bool:
    return issubclass(kind, tuple) and hasattr(kind, "_fields")


def in_order(members: Iterable[Any], form: Callable[[Any], Any]) -> list[Any]:
    """Sorts the members of a set, so that equal sets give equal text."""
    kinds = set(map(type, members))
    return sorted(members) if kinds <= ONLY_INT or kinds <= ONLY_STR else sorted(members, key=lambda member: dumps(form(member)))


class Codec:
    def __init__(self, classes: dict[str, type]) -> None:
        self.classes: dict[str, Any] = classes
        self.tags = {kind: tag for tag, kind in classes.items()}
        # The instances of these classes are nothing but their __dict__.
        self.simple = {kind for kind in self.tags if is_ordinary(kind) and not hasattr(kind, "__slots__")}
        self.fields: dict[type, tuple[str, ...]] = {kind: getattr(kind, "_fields") for kind in self.tags if is_named_tuple(kind)}

    # ---- from values ----

    def split(self, value: Any) -> tuple[Any, Any]:
        """Returns the plain form and the shape."""
        kind = type(value)
        if kind in PLAIN:
            return value, None
        if kind in self.simple or kind in self.fields:
            plain, shapes = self.split_fields(value.__dict__ if kind in self.simple else dict(zip(self.fields[kind], value)))
            return plain, [self.tags[kind], shapes] if shapes else self.tags[kind]
        if kind in SEQUENCES:
            plain, shapes = self.split_items(value if kind is list or kind is tuple else in_order(value, self.split))
            return plain, [SEQUENCES[kind], shapes] if shapes else None if kind is list else SEQUENCES[kind]
        if kind is dict:
            if ONLY_STR.issuperset(map(type, value)):
                plain, shapes = self.split_fields(value)
                return plain, [".dict", shapes] if shapes else None
            if ONLY_INT.issuperset(map(type, value)):
                plain, shapes = self.split_fields({str(key): item for key, item in value.items()})
                return plain, [".numbered", shapes]
            plain, shapes = self.split_items([list(pair) for pair in value.items()])
            return plain, [".pairs", shapes]
        if kind is float:
            return (value, None) if math.isfinite(value) else (repr(value), ".float")
        if kind is bytes or kind is bytearray:
            return value.decode("latin-1"), "." + kind.__name__
        return self.split_own(value) if kind in self.tags else self.split_rare(value)

    def split_fields(self, fields: dict[str, Any]) -> tuple[Any, Any]:
        if PLAIN.issuperset(map(type, fields.values())):
            return fields, None
        plain, shapes = dict(fields), {}
        for name, value in fields.items():
            if type(value) not in PLAIN:
                plain[name], shape = self.split(value)
                if shape is not None:
                    shapes[name] = shape
        return plain, shapes

    def split_items(self, items: Any) -> tuple[Any, Any]:
        """A single shape stands for all items."""
        kinds = set(map(type, items))
        if kinds <= PLAIN:
            return items, None
        if len(kinds) == 1 and kinds <= self.simple:  # a log, as a rule
            records: list[Any] = list(map(vars, items))
            if PLAIN.issuperset(map(type, itertools.chain.from_iterable(map(dict.values, records)))):
                return records, [self.tags[kinds.pop()]]
        if len(kinds) == 1 and kinds <= self.fields.keys() and PLAIN.issuperset(map(type, itertools.chain.from_iterable(items))):
            kind = kinds.pop()
            return [dict(zip(self.fields[kind], item)) for item in items], [self.tags[kind]]
        plain, shapes = zip(*map(self.split, items))
        if shapes.count(shapes[0]) < len(shapes):
            return plain, shapes
        return plain, None if shapes[0] is None else shapes[:1]

    def split_own(self, value: Any) -> tuple[Any, Any]:
        kind = type(value)
        tag = self.tags[kind]
        if isinstance(value, enum.Enum):
            return value.name if value.name in kind.__members__ else value.value, tag
        if is_ordinary(kind):
            plain, shapes = self.split_fields(attributes(value))
        else:
            base = next((base for base in kind.__mro__ if base in BASES), None)
            if base is None or attributes(value) or isinstance(value, collections.defaultdict):
                return self.split_rare(value)
            plain, shapes = self.split(str.__str__(value) if base is str else base(value))
        return plain, [tag, shapes] if shapes else tag

    def split_rare(self, value: Any) -> tuple[Any, Any]:
        kind = type(value)
        tag = "." + kind.__name__
        if isinstance(value, type):
            return self.name_of_class(value), ".class"
        if kind is collections.deque:
            plain, shape = self.split(list(value))
            return plain, [tag, [shape, value.maxlen]]
        if kind is collections.defaultdict:
            plain, shape = self.split(dict(value))
            return plain, [tag, [shape, value.default_factory and self.name_of_class(value.default_factory)]]
        if kind is collections.Counter or kind is collections.OrderedDict:
            plain, shape = self.split(dict(value))
            return plain, [tag, shape]
        if kind is complex or AS_TEXT.get(tag) == kind.__module__:
            return str(value), tag
        if tag in AS_ISO_TEXT and kind.__module__ == "datetime":
            return value.isoformat(), tag
        if kind is datetime.timedelta:
            return [value.days, value.seconds, value.microseconds], tag
        if kind is range:
            return [value.start, value.stop, value.step], tag
        raise TypeError("a message or a record cannot hold a value of the type %s; use numbers, text, bytes, containers, enums, and classes from the top "
                        "level of your files" % kind.__qualname__)

    def name_of_class(self, kind: Any) -> str:
        if kind in self.tags:
            return self.tags[kind]
        if kind in BUILT_IN.values():
            return "." + str(kind.__name__)
        raise TypeError("a message or a record cannot hold %s; send a name, or turn a defaultdict into a dict" % getattr(kind, "__qualname__", kind))

    # ---- to values ----

    def join(self, plain: Any, shape: Any) -> Any:
        if shape is None:
            return plain
        tag, inner = (shape, None) if type(shape) is str else shape
        kind = self.classes.get(tag)
        if kind is not None:
            return self.join_own(kind, plain, inner)
        if tag in (".list", ".tuple", ".set", ".frozenset"):
            return BUILT_IN[tag](self.join_items(plain, inner))
        if tag == ".dict" or tag[0] != ".":  # a class that only the sender's file has arrives as a dict
            return self.join_fields(plain, inner) if type(plain) is dict else plain
        if tag == ".numbered":
            return {int(key): item for key, item in self.join_fields(plain, inner).items()}
        if tag == ".pairs":
            return dict(self.join_items(plain, inner))
        if tag in (".bytes", ".bytearray"):
            return BUILT_IN[tag](plain, "latin-1")
        if tag == ".class":
            return self.classes.get(plain) or BUILT_IN[plain]
        if tag == ".deque":
            return collections.deque(self.join(plain, inner[0]), inner[1])
        if tag == ".defaultdict":
            return collections.defaultdict(inner[1] and self.join(inner[1], ".class"), self.join(plain, inner[0]))
        if tag in AS_TEXT:
            return getattr(importlib.import_module(AS_TEXT[tag]), tag[1:])(plain)
        if tag in AS_ISO_TEXT:
            return getattr(datetime, tag[1:]).fromisoformat(plain)
        if tag in (".timedelta", ".range"):
            return range(*plain) if tag == ".range" else datetime.timedelta(*plain)
        return BUILT_IN[tag](self.join(plain, inner))

    def join_fields(self, plain: dict[str, Any], shapes: Any) -> dict[str, Any]:
        if shapes:
            for name, shape in shapes.items():
                plain[name] = self.join(plain[name], shape)
        return plain

    def join_items(self, plain: list[Any], shapes: Any) -> list[Any]:
        return list(map(self.join, plain, shapes * len(plain) if len(shapes) == 1 else shapes)) if shapes else plain

    def join_own(self, kind: Any, plain: Any, inner: Any) -> Any:
        """No __init__() runs: the fields already have their final values."""
        if kind in self.simple:
            value = object.__new__(kind)
            value.__dict__.update(self.join_fields(plain, inner) if inner else plain)
            return value
        if kind in self.fields:
            return tuple.__new__(kind, map((self.join_fields(plain, inner) if inner else plain).__getitem__, self.fields[kind]))
        if issubclass(kind, enum.Enum):
            return kind[plain] if type(plain) is str else kind(plain)
        if is_ordinary(kind):
            value = object.__new__(kind)
            for name, field in self.join_fields(plain, inner).items():
                object.__setattr__(value, name, field)
            return value
        base: Any = next(base for base in kind.__mro__ if base in BASES)
        content = self.join(plain, inner)
        value = base.__new__(kind, content)
        if base.__hash__ is None or base is set:
            base.__init__(value, content)
        return value

    # ---- files of records ----

    def pack(self, records: Iterable[Any]) -> bytes:
        """Each record is a line with a checksum.  It also begins with a line break, which separates it from a torn record before it."""
        lines = [dumps(self.split(record)).encode() for record in records]
        return b"".join([b"\n%08x %b\n" % (zlib.crc32(line), line) for line in lines])

    def unpack(self, data: bytes) -> list[Any]:
        return [self.join(*json.loads(line[9:])) for line in data.split(b"\n") if line[:9] == b"%08x " % zlib.crc32(line[9:]) and line[9:]]


def shown_records(items: Any) -> list[dict[str, Any]]:
    """A log is shown after every step, so flat records of one class take a short cut.  The result is empty for any other items."""
    kinds = set(map(type, items))
    kind: Any = kinds.pop() if len(kinds) == 1 else object
    if is_named_tuple(kind):
        records = [dict(zip(kind._fields, item)) for item in items]
    elif kind.__module__ in failures.user_modules and kind.__new__ is object.__new__ and not hasattr(kind, "__slots__") and not callable(items[0]):
        records = list(map(vars, items))
    else:
        return []
    return records if PLAIN.issuperset(map(type, itertools.chain.from_iterable(map(dict.values, records)))) else []


def shown(value: Any, above: tuple[int, ...] = ()) -> Any:
    """Returns the plain form of any value, for people to read.  It runs none of the user's code."""
    kind = type(value)
    if kind in PLAIN:
        return value
    if isinstance(value, enum.Enum):
        return value.name or shown(value.value)
    if isinstance(value, (int, str)):
        return int.__int__(value) if isinstance(value, int) else str.__str__(value)
    if isinstance(value, float):
        return float(value) if math.isfinite(value) else repr(value)
    if isinstance(value, (bytes, bytearray)):
        return value.decode("latin-1")
    if id(value) in above or len(above) > DEPTH_SHOWN:
        return "<shown above>" if id(value) in above else "<more>"
    above += (id(value),)
    if is_named_tuple(kind):
        value = value._asdict()
    if isinstance(value, dict):
        keys = [shown(key, above) for key in value]
        return {key if type(key) is str else dumps(key): shown(item, above) for key, item in zip(keys, value.values())}
    if isinstance(value, (set, frozenset)):
        return in_order([shown(item, above) for item in value], lambda item: item)
    if isinstance(value, (list, tuple, collections.deque)):
        return shown_records(value) or [shown(item, above) for item in value]
    if isinstance(value, type) or callable(value) and hasattr(value, "__name__"):
        return value.__name__
    if kind.__module__ in failures.user_modules:
        return shown(attributes(value), above)
    if kind.__module__ in ("datetime", "zksim", *AS_TEXT.values()) or kind in (complex, range):
        return str(value)
    return "<%s>" % kind.__name__
