"""Gives each node its own global variables, class attributes, default arguments and closures.

The user's files are loaded once, so all nodes have the same classes and a start is cheap.  A place that holds something mutable, or that some function
assigns to, has a value for each node.  Those values are exchanged when another node takes a step.  Most protocols have few such places or none.
"""
from __future__ import annotations

import ast
import copy
import copyreg
import dis
import enum
import functools
import gc
import itertools
import opcode
import types
from operator import is_not
from typing import Any, Iterator

import zksim
from zksim_host import failures, logs
from zksim_host.protocols import locks
from zksim_host.protocols.values import shown

ABSENT = object()
GLOBAL_ASSIGNMENTS = {opcode.opmap["STORE_GLOBAL"], opcode.opmap["DELETE_GLOBAL"]}
ASSIGNMENTS = GLOBAL_ASSIGNMENTS | {opcode.opmap["STORE_ATTR"], opcode.opmap["DELETE_ATTR"]}
# Code that uses one of these can assign to a name that it does not mention.
REFLECTION = {"globals", "vars", "setattr", "delattr", "exec", "__dict__", "__setattr__"}
LOGGING = {"logging", "stdout", "stderr"}  # code without these names leaves a logs.Configuration as it is
CONSTANT_TYPES = (
    int, float, complex, str, bytes, range, type(None), type, enum.Enum, property, staticmethod, classmethod, types.ModuleType, types.FunctionType,
    types.MemberDescriptorType, types.GetSetDescriptorType)
INTERPRETERS_CELLS = ("__classdict__", "__conditional_annotations__")
# The objects of these modules are constants, or they belong to the process.
SHARED_MODULES = {"zksim", "zksim_host", "typing", "typing_extensions", "dataclasses", "__future__", "abc", "_abc", "re", "_struct", "logging", "datetime",
                  "decimal", "fractions", "uuid", "pathlib", "operator", "os", "_csv"}
SHARED_TYPES = {"object", "GenericAlias", "UnionType", "_tuplegetter", "cached_property", "partialmethod", "singledispatchmethod", "_lru_cache_wrapper"}


def codes_in(code: types.CodeType) -> Iterator[types.CodeType]:
    """Yields the code of the functions and classes within this code."""
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield constant
            yield from codes_in(constant)


def names_after(code: types.CodeType, operations: set[int]) -> Iterator[str]:
    extension = 0
    for operation, argument in zip(code.co_code[::2], code.co_code[1::2]):
        if operation in operations:
            yield code.co_names[extension | argument]
        extension = (extension | argument) << 8 if operation == opcode.EXTENDED_ARG else 0


def nonlocal_names(code: types.CodeType) -> set[str]:
    return {step.argval for step in dis.get_instructions(code) if step.opname in ("STORE_DEREF", "DELETE_DEREF") and step.argval in code.co_freevars}


@functools.lru_cache(maxsize=None)
def assigns_only_through_self(path: str) -> bool:
    """Says whether each assignment to an attribute in this file has the form `self.name = ...`."""
    with open(path, "rb") as file:
        pending: list[Any] = ast.parse(file.read()).body
    for node in pending:  # the list grows; ast.walk() would take three times as long
        if type(node) is list:
            pending += node
        elif type(node) is ast.Attribute and type(node.ctx) is not ast.Load and getattr(node.value, "id", None) != "self":
            return False
        elif isinstance(node, ast.AST):
            pending += vars(node).values()
    return True


def self_may_be_class(kind: type) -> bool:
    methods = [value.__func__ for value in vars(kind).values() if isinstance(value, (classmethod, staticmethod))]
    return issubclass(kind, type) or any(getattr(method, "__code__", None) and method.__code__.co_varnames[:1] == ("self",) for method in methods)


def is_constant(value: Any) -> bool:
    kind = type(value)
    if isinstance(value, CONSTANT_TYPES):
        return True
    if isinstance(value, (tuple, frozenset)):
        return all(map(is_constant, value))
    if isinstance(value, (types.MethodType, types.BuiltinMethodType, types.MethodWrapperType)):
        return is_constant(value.__self__)
    if kind.__module__ in failures.user_modules:
        options = getattr(kind, "__dataclass_params__", None)
        return options is not None and options.frozen and options.eq and all(is_constant(getattr(value, name, None)) for name in kind.__dataclass_fields__)
    if kind in (locks.Local, locks.Lock) or logs.is_handler_with_state(value):
        return False
    return kind.__module__.partition(".")[0] in SHARED_MODULES or kind.__name__ in SHARED_TYPES


def teach_deepcopy() -> None:
    def copy_method(method: Any, memo: dict[int, Any]) -> Any:
        return method if is_constant(method) else getattr(copy.deepcopy(method.__self__, memo), method.__name__)

    def take_count_apart(count: Any) -> Any:  # Python 3.14 can neither copy nor save it
        return itertools.count, tuple(float(word) if "." in word else int(word) for word in repr(count)[len("count("):-1].split(", "))

    rules = getattr(copy, "_deepcopy_dispatch")
    rules[types.ModuleType] = lambda module, memo: module
    rules[types.BuiltinMethodType] = rules[types.MethodWrapperType] = copy_method
    rules[types.MappingProxyType] = lambda view, memo: types.MappingProxyType(copy.deepcopy(dict(view), memo))
    copyreg.pickle(itertools.count, take_count_apart)


def is_special(name: str) -> bool:
    return name.startswith("__") and name.endswith("__") or name == "_field_defaults"


class Globals:
    """A place is an attribute of a module, a class, a function or a closure's cell.  A node's values are a list with one item for each place."""

    def __init__(self, modules: list[types.ModuleType], classes: list[type], functions: list[Any], codes: list[types.CodeType],
                 logging: logs.Configuration) -> None:
        inner = [code for outer in codes for code in codes_in(outer)]
        # An assignment to an instance changes no place, so most protocols need no search for new names between two steps.
        is_tidy = all(assigns_only_through_self(code.co_filename) for code in codes) and not any(map(self_may_be_class, classes))
        assigned = {name for code in inner for name in names_after(code, GLOBAL_ASSIGNMENTS if is_tidy else ASSIGNMENTS)}
        self.assigned_globals = {name for code in inner for name in names_after(code, {opcode.opmap["STORE_GLOBAL"]})}
        assigns_anything = any(REFLECTION.intersection(code.co_names) for code in inner)

        self.owners: list[Any] = [*modules, *classes, *functions]
        # The dict behind a class is read directly, because its proxy is slower.
        self.spaces: list[dict[str, Any]] = [gc.get_referents(vars(owner))[0] if isinstance(owner, type) else vars(owner) for owner in self.owners]
        self.places: list[tuple[int, str]] = []  # the owner's number, and the attribute
        self.first: list[Any] = []  # the values after loading
        for number, space in enumerate(self.spaces):
            for name, value in space.items():
                if not is_special(name) and (assigns_anything or name in assigned or not is_constant(value)):
                    self.add(number, name, value)
        self.add_hidden_places(functions, {name for code in inner if code.co_freevars for name in nonlocal_names(code)})
        self.shared = {id(value): value for space in self.spaces for value in space.values() if is_constant(value)}
        if any(name.partition(".")[0] in LOGGING for code in (*codes, *inner) for name in code.co_names):
            self.owners.append(logging)
            self.add(len(self.owners) - 1, "value", logging.value)
            self.shared.update((id(value), value) for value in logging.shared())
        self.mutable = [index for index, value in enumerate(self.first) if not is_constant(value)]
        self.names = [set(space) for space in self.spaces]
        self.growing = self.spaces if assigned or assigns_anything else []
        self.size = sum(map(len, self.growing))
        self.current = list(self.first)
        self.index_places()
        for index in self.mutable:
            self.check_copy(index)

    def add(self, number: int, name: str, value: Any) -> None:
        self.places.append((number, name))
        self.first.append(value)

    def add_hidden_places(self, functions: list[Any], assigned: set[str]) -> None:
        cells = set()
        for number, function in enumerate(functions, len(self.owners) - len(functions)):
            for name in ("__defaults__", "__kwdefaults__"):
                value = getattr(function, name)
                if not is_constant(tuple(value.values()) if isinstance(value, dict) else value):
                    self.add(number, name, value)
            is_written = function.__code__.co_filename in failures.user_files  # and not generated by a dataclass
            for variable, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
                value = contents(cell)
                may_change = is_written and (variable in assigned or not callable(value))
                if id(cell) not in cells and variable not in INTERPRETERS_CELLS and (not is_constant(value) or may_change):
                    cells.add(id(cell))
                    self.owners.append(cell)
                    self.add(len(self.owners) - 1, "cell_contents", value)

    def index_places(self) -> None:
        self.names_read = [name for _, name in self.places]
        self.spaces_read = [self.spaces[number] if number < len(self.spaces) else {} for number, _ in self.places]
        self.hidden = [(index, self.owners[number], name) for index, (number, name) in enumerate(self.places)
                       if number >= len(self.spaces) or is_special(name)]

    def check_copy(self, index: int) -> None:
        try:
            copy.deepcopy(self.first[index], dict(self.shared))
        except Exception as error:
            raise failures.Refused("each node needs its own copy of %s, which cannot be copied (%s); make it in start()" % (self.label(index), error)) from None

    def label(self, index: int) -> str:
        number, name = self.places[index]
        owner = self.owners[number]
        if isinstance(owner, types.CellType):
            return "a variable of a closure"
        if isinstance(owner, logs.Configuration):
            return "a handler of logging"
        return name if number == 0 else "%s.%s" % (getattr(owner, "__qualname__", owner.__name__), name)

    def fresh(self) -> list[Any]:
        """Returns the values for a process that starts."""
        values = list(self.first)
        if self.mutable:
            memo = dict(self.shared)
            for index in self.mutable:
                values[index] = copy.deepcopy(values[index], memo)
        return values

    def collect(self) -> list[Any]:
        """Brings the values of the current node up to date, and returns them."""
        if sum(map(len, self.growing)) != self.size:
            self.add_new_names()
        values = self.current
        if self.places:
            values[:] = map(dict.get, self.spaces_read, self.names_read, itertools.repeat(ABSENT))
            for index, owner, name in self.hidden:
                values[index] = contents(owner) if name == "cell_contents" else getattr(owner, name)
        return values

    def add_new_names(self) -> None:
        for number, space in enumerate(self.spaces):
            for name in sorted(space.keys() - self.names[number]):
                self.add_name(number, name)
        self.size = sum(map(len, self.growing))

    def add_name(self, number: int, name: str) -> None:
        self.names[number].add(name)
        if not is_special(name):
            self.add(number, name, ABSENT)
            self.index_places()

    def switch(self, values: list[Any]) -> None:
        """Makes another node's values the current ones."""
        before = self.collect()
        self.current = values
        if not before:
            return
        if len(values) < len(before):
            values += self.first[len(values):]
        for index in itertools.compress(itertools.count(), map(is_not, before, values)):
            number, name = self.places[index]
            owner, value = self.owners[number], values[index]
            kind: Any = type if isinstance(owner, type) else type(owner)  # a metaclass may forbid assignments
            if value is ABSENT:
                kind.__delattr__(owner, name)
            else:
                kind.__setattr__(owner, name, value)
            if value is ABSENT or before[index] is ABSENT:
                self.size = sum(map(len, self.growing))

    def changed(self) -> dict[tuple[int, str], Any]:
        """Returns the current node's values that are not the ones from loading.  A deleted one is an empty tuple, and each other is in a tuple."""
        found = {self.places[index]: () if value is ABSENT else (value,) for index, value in enumerate(self.collect()) if value is not self.first[index]}
        return dict(sorted(found.items(), key=lambda item: item[0]))

    def restored(self, changed: dict[tuple[int, str], Any]) -> list[Any]:
        """Turns the result of changed(), also from another process, into a node's values."""
        for number, name in changed:
            if (number, name) not in self.places:
                self.add_name(number, name)
        return [(changed[place] or (ABSENT,))[0] if place in changed else value for place, value in zip(self.places, self.first)]

    def attributes_of(self, kind: type) -> list[str]:
        """Returns the attributes of a class and its bases in which nodes can differ."""
        return [name for number, name in self.places if isinstance(self.owners[number], type) and self.owners[number] in kind.__mro__]

    def variables(self) -> dict[str, Any]:
        """Returns the current node's variables in modules, and in the classes other than roles.  A table in capitals appears once it has changed."""
        found = {}
        for index, value in enumerate(self.collect()):
            number, name = self.places[index]
            owner, is_changed = self.owners[number], value is not self.first[index]
            if value is ABSENT or callable(value) or name.isupper() and shown(value) == shown(self.first[index]):
                continue
            if isinstance(owner, type) and is_changed and not issubclass(owner, zksim.Node) or isinstance(owner, types.ModuleType) and (
                    is_changed or name in self.assigned_globals):
                found[self.label(index)] = value
        return found


def contents(cell: types.CellType) -> Any:
    try:
        return cell.cell_contents
    except ValueError:
        return ABSENT
