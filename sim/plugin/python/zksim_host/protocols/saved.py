"""Turns the state of a node into text and back, so that the explorer can compare states and return to them.

pickle does not serve: its bytes depend on which equal strings are one object, and on the history of each set.  Here equal states give equal text.

    left out   the order of a set that _insertions() cannot rebuild; that of attributes, unless the program lists them; the identity of values
    kept       the order of a dict, because loops follow it; which references lead to the same object, also in cycles

The text is JSON.  None, booleans, numbers and strings stand for themselves, and any other value is an array that begins with a tag.  Objects with an
identity are numbered as they first appear.  Another process can read the text if it has loaded the same file.
"""
from __future__ import annotations

import copyreg
import enum
import itertools
import json
import marshal
import random
import sys
import types
from typing import TYPE_CHECKING, Any, Callable, Dict, Iterable, List, Optional, Tuple

if TYPE_CHECKING:
    from zksim_host.protocols.uses import Uses

(AGAIN, CONSTANT, NAMED, LIST, TUPLE, DICT, SET, FROZENSET, BYTES, MEMBER, INSTANCE, REDUCED, METHOD, FUNCTION) = range(14)

_ATOMS = frozenset((type(None), bool, int, float, str))
_HOOKS = ("__reduce_ex__", "__reduce__", "__getstate__", "__setstate__", "__getnewargs__", "__getnewargs_ex__", "__new__", "__slots__")
_MARSHAL_VERSION = 2  # later ones tell which strings are shared
_ORDERS_TRIED = 24  # all orders of four elements
_to_json = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode

Form = Any  # a value as JSON has it


class Unsavable(TypeError):
    """The text says where the value is, and what it is."""

    def __init__(self, what: str) -> None:
        super().__init__(what)
        self.what = what
        self.place: Optional[str] = None

    def __str__(self) -> str:
        return "%s holds %s" % (self.place or "a variable", self.what)


def _find(name: str) -> Any:
    module, _, path = name.partition(":")
    found: Any = sys.modules.get(module) or __import__(module, fromlist=["_"])
    for part in path.split(".") if path else ():
        found = getattr(found, part)
    return found


def _name_of(value: Any) -> Optional[str]:
    """Returns the name by which another process finds a module, class or function, if it has one."""
    try:
        name: str = value.__name__ if isinstance(value, types.ModuleType) else "%s:%s" % (value.__module__, value.__qualname__)
        return name if _find(name) is value else None
    except (AttributeError, ImportError):
        return None


def _is_plain(kind: type) -> bool:
    """Tells whether an instance is no more than its __dict__."""
    return kind is not object and not any(vars(base).get(hook) for base in kind.__mro__[:-1] for hook in _HOOKS) and kind.__dictoffset__ != 0


def _is_hashed_by_value(value: Any) -> bool:
    if isinstance(value, (tuple, frozenset)):
        return all(map(_is_hashed_by_value, value))
    options = getattr(type(value), "__dataclass_params__", None)
    if options is not None and options.frozen and options.eq:
        return all(_is_hashed_by_value(getattr(value, name, None)) for name in value.__dataclass_fields__)
    return type(value) in _ATOMS or isinstance(value, (bytes, enum.Enum))


def _is_rebuilt(value: Any, insertions: Iterable[Any]) -> bool:
    """Tells whether a copy has the order of this set, also after further insertions.  It cannot see the traces of removals."""
    order = list(value)
    if not all(map(_is_hashed_by_value, order)):
        return len(order) < 2
    copy = set(insertions)
    if list(copy) != order or copy.__sizeof__() != value.__sizeof__():
        return False
    if len(order) > 4:  # the table has at least 16 slots; without a collision, each element has only one place
        return len({hash(element) % 16 for element in order}) == len(order)
    histories = [trial for trial in itertools.permutations(order) if list(set(trial)) == order]
    return all(len({tuple({*trial, probe}) for trial in histories}) == 1 for probe in range(8))


def _reduce_random(generator: random.Random) -> Any:
    """A generator that is made without a seed would ask zksim for one.  One that draws from zksim has no state."""
    return type(generator), (0,), generator.getstate() if type(generator).random is random.Random.random else None


class Codec:
    """`constants` are objects that all nodes share and nobody changes, such as files.  They keep their identity.  Each process lists them in one order."""

    def __init__(self, constants: Iterable[object] = (), uses: Optional[Uses] = None) -> None:
        self.loses_order = False  # the last freeze() lost the order of a set, and the program might notice
        self._uses = uses
        self._holder: Optional[str] = None  # the attribute that is being written
        self._constants = [value for value in constants if type(value) not in _ATOMS and not isinstance(value, (tuple, frozenset, bytes))]
        self._constant_forms = {id(value): [CONSTANT, index] for index, value in enumerate(self._constants)}
        self._seen: Dict[int, Tuple[int, object]] = {}  # by id(); it holds each object, so that no other one gets its id
        self._made: List[Any] = []
        self._named: Dict[str, Any] = {}
        self._layouts: Dict[Tuple[Any, ...], Tuple[Form, List[str]]] = {}
        self._writers: Dict[type, Callable[[Any], Form]] = {
            list: self._write_list, tuple: self._write_tuple, dict: self._write_dict, set: self._write_set, frozenset: self._write_frozenset,
            bytes: self._write_bytes, types.MethodType: self._write_method, types.FunctionType: self._write_function,
        }
        self._readers: Dict[int, Callable[[Form], Any]] = {
            AGAIN: lambda form: self._made[form[1]],
            CONSTANT: lambda form: self._constants[form[1]],
            NAMED: self._read_named,
            LIST: self._read_list,
            TUPLE: lambda form: tuple(self._read_all(form[1])),
            DICT: self._read_dict,
            SET: self._read_set,
            FROZENSET: lambda form: frozenset(self._read_all(form[1])),
            BYTES: lambda form: bytes.fromhex(form[1]),
            MEMBER: lambda form: self._read(form[1])[form[2]],
            INSTANCE: self._read_instance,
            REDUCED: self._read_reduced,
            METHOD: lambda form: types.MethodType(*self._read_all(form[1])),
            FUNCTION: self._read_function,
        }

    def freeze(self, value: object) -> str:
        """Raises Unsavable."""
        self.loses_order, self._holder = False, None
        try:
            return _to_json(self._write(value))
        except RecursionError:
            raise Unsavable("objects that are nested too deeply; use a list") from None
        except ValueError:
            raise Unsavable("a number with too many digits") from None
        finally:
            self._seen.clear()

    def thaw(self, text: str) -> Any:
        try:
            return self._read(json.loads(text))
        finally:
            self._made.clear()

    # ---- writing ----

    def _write(self, value: Any) -> Form:
        kind = type(value)
        if kind in _ATOMS:
            return value
        key = id(value)
        if key in self._seen:
            if kind is set and self._shows_order():  # it may shrink under its other name
                self._note_order(value, self._insertions(value), None)
            return [AGAIN, self._seen[key][0]]
        if key in self._constant_forms:
            return self._constant_forms[key]
        if kind not in self._writers:
            self._writers[kind] = self._choose_writer(kind)
        return self._writers[kind](value)

    def _choose_writer(self, kind: type) -> Callable[[Any], Form]:
        if issubclass(kind, (type, types.ModuleType)):
            return self._write_named
        if issubclass(kind, enum.Enum):
            return self._write_member
        return self._write_instance if _is_plain(kind) else self._write_reduced

    def _write_all(self, values: Iterable[Any]) -> List[Form]:
        return [value if type(value) in _ATOMS else self._write(value) for value in values]

    def _number(self, value: object) -> None:
        self._seen[id(value)] = (len(self._seen), value)

    def _write_named(self, value: Any) -> Form:
        name = _name_of(value)
        if name is None:
            raise Unsavable("the class %s, which has no name at the top level of a file; define it there" % value.__name__)
        return [NAMED, name]

    def _write_list(self, value: List[Any]) -> Form:
        self._number(value)
        return [LIST, self._write_all(value)]

    def _write_tuple(self, value: Tuple[Any, ...]) -> Form:
        return [TUPLE, self._write_all(value)]

    def _write_dict(self, value: Dict[Any, Any]) -> Form:
        self._number(value)
        return [DICT, self._write_all(value), self._write_all(value.values())]

    def _sort_key(self, value: object) -> str:
        """Writes the value on trial, which numbers nothing."""
        count = len(self._seen)
        text = _to_json(self._write(value))
        while len(self._seen) > count:
            self._seen.popitem()
        return text

    def _insertions(self, value: Iterable[Any]) -> Iterable[Any]:
        """Returns the elements so that a new set of them has the order of this one, or else sorted."""
        order, ascending = list(value), sorted(value, key=self._sort_key)
        if not all(map(_is_hashed_by_value, order)):
            return ascending
        trials: Iterable[Iterable[Any]] = itertools.chain((ascending,), itertools.islice(itertools.permutations(order), _ORDERS_TRIED))
        return next((trial for trial in trials if list(set(trial)) == order), ascending)

    def _shows_order(self) -> bool:
        return self._uses is not None and not self.loses_order and self._uses.sees_order(self._holder)

    def _note_order(self, value: Any, insertions: Iterable[Any], holder: Optional[str]) -> None:
        may_have_shrunk = isinstance(value, set) and self._uses is not None and self._uses.removes_from(holder)
        self.loses_order |= may_have_shrunk or not _is_rebuilt(value, insertions)

    def _write_elements(self, value: Iterable[Any]) -> List[Form]:
        insertions = self._insertions(value)
        if self._shows_order():
            self._note_order(value, insertions, self._holder)
        holder, self._holder = self._holder, None  # sorted() hands out the sets within a set
        forms = self._write_all(insertions)
        self._holder = holder
        return forms

    def _write_set(self, value: Iterable[Any]) -> Form:
        self._number(value)
        return [SET, self._write_elements(value)]

    def _write_frozenset(self, value: Iterable[Any]) -> Form:
        return [FROZENSET, self._write_elements(value)]

    def _write_bytes(self, value: bytes) -> Form:
        return [BYTES, value.hex()]

    def _write_member(self, value: enum.Enum) -> Form:
        if value.name in type(value).__members__:
            return [MEMBER, self._write(type(value)), value.name]
        return [REDUCED, self._write(type(value)), self._write_all([value.value])]  # several flags

    def _write_instance(self, value: Any) -> Form:
        attributes = value.__dict__
        key = (type(value), *attributes)
        if key not in self._layouts:
            fields = [name for name in getattr(type(value), "__dataclass_fields__", ()) if name in attributes]
            is_listed = self._uses is not None and self._uses.lists_attributes
            self._layouts[key] = self._write(type(value)), list(attributes) if is_listed else fields + sorted(set(attributes).difference(fields))
        kind, names = self._layouts[key]
        self._number(value)
        forms, holder = {}, self._holder
        for name in names:
            attribute, self._holder = attributes[name], name
            try:
                forms[name] = attribute if type(attribute) in _ATOMS else self._write(attribute)
            except Unsavable as error:
                error.place = error.place or "%s.%s" % (type(value).__name__, name)
                raise
        self._holder = holder
        return [INSTANCE, kind, forms]

    def _write_reduced(self, value: Any) -> Form:
        """Takes the value apart as the module copy does."""
        if isinstance(value, (set, frozenset)) and self._shows_order():
            self._note_order(value, list(value), self._holder)
        reduce = _reduce_random if type(value).__init__ is random.Random.__init__ else copyreg.dispatch_table.get(type(value))
        try:
            parts = reduce(value) if reduce is not None else value.__reduce_ex__(4)
        except TypeError:
            raise Unsavable("a %s, which cannot be copied; keep its progress in lists, dicts or attributes" % type(value).__name__) from None
        if isinstance(parts, str):
            return self._write_named(value)
        make, arguments, state, items, pairs = (*parts, None, None, None)[:5]
        form = [REDUCED, self._write(make), self._write_all(arguments)]
        if isinstance(value, tuple) and not state:
            return form
        self._number(value)
        return [*form, self._write(state), self._write_all(items or ()), self._write_all(pairs or ())]

    def _write_method(self, value: types.MethodType) -> Form:
        return [METHOD, self._write_all((value.__func__, value.__self__))]

    def _write_function(self, value: types.FunctionType) -> Form:
        name = _name_of(value)
        if name is not None:
            return [NAMED, name]
        cells = value.__closure__ or ()
        known = [self._seen[id(cell)][0] if id(cell) in self._seen else None for cell in cells]
        new = [cell for cell in cells if id(cell) not in self._seen]
        for made in (*new, value):  # before what they hold, which may be the function itself
            self._number(made)
        code = marshal.dumps(value.__code__, _MARSHAL_VERSION).hex()
        rest = self._write_all((value.__defaults__, value.__kwdefaults__, value.__dict__ or None))
        return [FUNCTION, code, value.__globals__["__name__"], known, [self._write_contents(cell) for cell in new], rest]

    def _write_contents(self, cell: Any) -> List[Form]:
        try:
            contents = cell.cell_contents
        except ValueError:  # the variable has no value yet
            return []
        return [self._write(contents)]

    # ---- reading: objects are numbered in the same order ----

    def _read(self, form: Form) -> Any:
        return self._readers[form[0]](form) if type(form) is list else form

    def _read_all(self, forms: List[Form]) -> List[Any]:
        return [self._readers[form[0]](form) if type(form) is list else form for form in forms]

    def _keep(self, value: Any) -> Any:
        self._made.append(value)
        return value

    def _read_named(self, form: Form) -> Any:
        if form[1] not in self._named:
            self._named[form[1]] = _find(form[1])
        return self._named[form[1]]

    def _read_list(self, form: Form) -> Any:
        value = self._keep([])
        value += self._read_all(form[1])
        return value

    def _read_dict(self, form: Form) -> Any:
        value = self._keep({})
        value.update(zip(self._read_all(form[1]), self._read_all(form[2])))
        return value

    def _read_set(self, form: Form) -> Any:
        value = self._keep(set())
        value.update(self._read_all(form[1]))
        return value

    def _read_instance(self, form: Form) -> Any:
        value = self._keep(object.__new__(self._read(form[1])))
        attributes = value.__dict__
        for name, part in form[2].items():
            attributes[name] = self._readers[part[0]](part) if type(part) is list else part
        return value

    def _read_reduced(self, form: Form) -> Any:
        value = self._read(form[1])(*self._read_all(form[2]))
        if len(form) == 3:
            return value
        self._keep(value)
        state = self._read(form[3])
        if state is not None and hasattr(value, "__setstate__"):
            value.__setstate__(state)
        elif state is not None:
            attributes, slots = state if isinstance(state, tuple) else (state, {})
            if attributes:
                value.__dict__.update(attributes)
            for name, attribute in slots.items():
                object.__setattr__(value, name, attribute)
        for item in self._read_all(form[4]):
            value.append(item)
        for key, item in self._read_all(form[5]):
            value[key] = item
        return value

    def _read_function(self, form: Form) -> Any:
        _, code, module, known, contents, rest = form
        cells = [self._keep(types.CellType()) if number is None else self._made[number] for number in known]
        value = self._keep(types.FunctionType(marshal.loads(bytes.fromhex(code)), vars(_find(module)), closure=tuple(cells)))
        value.__defaults__, value.__kwdefaults__, attributes = self._read_all(rest)
        value.__dict__.update(attributes or {})
        for cell, held in zip((cell for cell, number in zip(cells, known) if number is None), contents):
            if held:
                cell.cell_contents = self._read(held[0])
        return value
