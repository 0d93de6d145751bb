"""The calls of the module zksim.  Each becomes an output or a question of the line protocol.

A wrong call raises an exception here, so that the user sees the line that made it.
"""
from __future__ import annotations

import collections
import copy
import enum
import functools
import io
import math
import operator
import os
import types
from typing import Any, Callable, Iterable, NoReturn

import zksim
from zksim_host import failures
from zksim_host.determinism import BEGINNING_MS, Serials, bits
from zksim_host.failures import Refused
from zksim_host.protocols import unreached
from zksim_host.protocols.program import PREFIXES, Loader, Program, check_returns, name_of
from zksim_host.protocols.values import PLAIN, dumps, quote

VALUES_MAX = 6
INT64_END = 1 << 63
AS_JSON: dict[type, Callable[[Any], str]] = {str: quote, bool: ("false", "true").__getitem__, type(None): lambda _: "null"}
SEQUENCES: tuple[Any, ...] = (list, tuple, set, frozenset, collections.deque, type({}.keys()), type({}.values()))
ESCAPED = ("type", "$")  # the envelope's own keys; a field with such a name gets a dot before it


class Process:
    """One node, from its start until it ends."""

    def __init__(self, name: str, start: dict[str, Any], program: Program) -> None:
        self.name, self.start, self.program = name, start, program
        self.role = program.roles[start["role"]]
        self.roles: dict[str, str] = {node["name"]: node["role"] for node in start["nodes"]}
        self.names = list(self.roles)
        self.members: dict[str, list[str]] = {role: [] for role in program.roles}
        for node, role in self.roles.items():
            self.members.setdefault(role, []).append(node)
        self.files: dict[str, str] | None = None  # while it starts
        self.armed: set[str] = set()
        self.callbacks: list[Callable[[Any], object]] = []  # of ZooKeeper
        self.callback_numbers: dict[object, int] = {}
        self.serials = Serials()
        self.globals: list[Any] = []
        self.instance: Any = None


class Printed(io.TextIOBase):
    """Stands for the standard output and error."""

    encoding = "utf-8"

    def __init__(self, outputs: list[str]) -> None:
        self.outputs, self.rest = outputs, ""

    def write(self, text: str) -> int:
        lines, end, self.rest = (self.rest + text).rpartition("\n")
        if end:
            self.outputs.append('{"print":%s}\n' % quote(failures.without_addresses(lines)))
        return len(text)

    def close(self) -> None:
        """The next node needs it too."""

    def reconfigure(self, **options: Any) -> None:
        """Each line appears at once anyway."""


def choices(names: Iterable[str]) -> str:
    return ", ".join(names) or "none"


@functools.lru_cache(maxsize=1000)
def form_of(name: str, fields: tuple[str, ...]) -> str:
    """Returns a body with %s for each value, which is filled faster than JSON is encoded.  It is empty if a field needs an escape."""
    if "type" in fields or not all(map(str.isidentifier, fields)):
        return ""
    return '{"type":%s%s}' % (quote(name), "".join([",%s:%%s" % quote(field) for field in fields]))


def word_of(value: Any) -> str:
    if isinstance(value, (enum.Enum, type)):
        return name_of(value.__name__ if isinstance(value, type) else value.name)
    if not isinstance(value, str):
        raise TypeError("expected a name, but got %r" % (value,))
    return name_of(value)


def answer_text(value: Any) -> str:
    """The models `set` and `queue` read items that are separated by spaces."""
    if isinstance(value, SEQUENCES) and not hasattr(value, "_fields"):
        return " ".join(map(answer_text, value))
    return value.decode("utf-8", "replace") if isinstance(value, bytes) else failures.without_addresses(str(value))


class Simulator:
    def __init__(self, answers: io.BufferedReader, channel: int) -> None:
        self.answers, self.channel = answers, channel
        self.outputs: list[str] = []
        self.program = Program({}, ())
        self.node: Process | None = None  # whose variables are the current ones
        self.acting: Process | None = None  # the same node, while it takes a step
        self.alive: dict[str, Process] | None = None  # while an invariant runs
        self.step = ""  # the name of the message, timer or operation

    def flush(self) -> None:
        data = "".join(self.outputs).encode()
        self.outputs.clear()
        written = os.write(self.channel, data)
        while written < len(data):
            written += os.write(self.channel, memoryview(data)[written:])

    def enter(self, node: Process) -> None:
        self.node = node
        if node.program is not self.program:
            self.program = node.program
            node.program.activate()
        Serials.current = node.serials
        variables = node.program.globals
        if variables.places or variables.growing:
            variables.switch(node.globals)

    def outside(self, what: str) -> NoReturn:
        if self.alive is not None:
            raise Refused("an invariant only reads variables; it cannot %s" % what)
        raise Refused("only a node can %s; move this from the top level of the file into start() or another method" % what)

    def ask(self, question: str, what: str) -> str:
        if failures.is_in_import():  # it happens once in a process, so it must not change a run; logging reads the clock then
            return "0"
        if self.acting is None:
            self.outside(what)
        self.outputs.append(question)
        self.flush()
        line = self.answers.readline()
        if not line:
            raise SystemExit(0)
        return line[line.index(b":") + 1:line.rindex(b"}")].decode()

    # ---- names ----

    def loading(self, call: str) -> Program:
        if Loader.program is None:
            raise Refused("call zksim.%s() at the top level of the file, and keep its result in a variable; a scenario needs all names beforehand" % call)
        return Loader.program

    def declare(self, **lists: Any) -> None:
        for listed, names in lists.items():
            self.loading("declare").names[listed].update(dict.fromkeys(map(word_of, names.split() if isinstance(names, str) else names)))

    def setting(self, name: str, default: int) -> int:
        if name not in self.program.settings:
            if not isinstance(default, int):
                raise TypeError("a setting is a whole number, but the default of %s is %r" % (name, default))
            self.loading("setting").settings[name] = operator.index(default)
        return self.program.given_settings.get(name, default)

    def mistake(self, name: str) -> bool:
        if name not in self.program.names["mistakes"]:
            self.loading("mistake").names["mistakes"][name] = None
        return name in self.program.given_mistakes

    def file(self, name: str, file: object) -> str:
        if self.loading("File").files.setdefault(name, file) is not file:  # stored() could be given only one of the two
            raise ValueError("there is already a file called %s; use that object, since each node has its own contents anyway" % name)
        return name

    def invariant(self, check: Callable[[], object]) -> None:
        self.loading("invariant").invariants.append(check)
        if isinstance(check, types.FunctionType):
            check_returns(check.__name__, check)
            if not unreached.takes(check, 0):
                unreached.refuse(check, "an invariant gets no arguments; write it outside the class, and let it read zksim.running(ROLE)")

    def replicated_log(self, **layout: str) -> None:
        self.loading("replicated_log").log = {key: text for key, text in layout.items() if text}

    def observation(self, name: str, fields: tuple[str, ...]) -> Callable[..., None]:
        if len(fields) > VALUES_MAX:
            raise ValueError("an observation has at most %d values" % VALUES_MAX)
        declared = "%s(%s)" % (name, ",".join(fields)) if fields else name
        if "(" in name:
            raise ValueError('each name is an argument of its own, as in zksim.observation("decided", "slot", "value")')
        others = self.loading("observation").names["observations"]
        for other in others:
            if other != declared and other.partition("(")[0] == name:
                raise ValueError("the observation %s has other values already, as %s" % (name, other))
        others[declared] = None
        line = '{"observe":%s,"values":[%s]}\n' % (quote(name).replace("%", "%%"), ",".join(["%d"] * len(fields)))

        def report(*values: Any, **named: Any) -> None:
            if self.acting is None:
                self.outside("report an observation")
            if named:
                values += tuple(named.pop(field) for field in fields[len(values):] if field in named)
            if named or len(values) != len(fields):
                raise TypeError("the observation %s needs exactly these values" % declared)
            for value in values:
                if not isinstance(value, int) or not -INT64_END <= value < INT64_END:
                    raise TypeError("the values of %s are integers of 64 bits, but one is %r; zksim.number() gives a node's number" % (declared, value))
            self.outputs.append(line % values)

        return report

    def known(self, listed: str, word: Any) -> str:
        names = self.program.names[listed]
        if word in names:
            return str(word)
        name = word_of(word)
        if name in names:
            return name
        remedy = "list it in zksim.declare(%s=...)" % listed
        if listed in PREFIXES:
            remedy = "give a role the method %s%s(), or %s" % (PREFIXES[listed], name.replace("-", "_"), remedy)
        raise ValueError("%s is not among the %s (%s); %s" % (name, listed, choices(names), remedy))

    def unhandled(self, prefix: str) -> NoReturn:
        raise Refused("the class %s has no method %s%s()" % (self.here().role.kind.__name__, prefix, self.step.replace("-", "_")))

    # ---- nodes ----

    def here(self) -> Process:
        return self.node or self.outside("ask about nodes")

    def me(self) -> str:
        return (self.node or self.here()).name

    def nodes(self, role: Any) -> list[str]:
        node = self.node or self.here()
        if role is None:
            return node.names[:]
        members = node.members.get(role) or node.members.get(word_of(role))
        if members is None:
            raise ValueError("%s is not among the roles (%s)" % (word_of(role), choices(node.members)))
        return members[:]

    def peers(self) -> list[str]:
        node = self.node or self.here()
        names = node.members[node.roles[node.name]][:]
        names.remove(node.name)
        return names

    def checked(self, name: Any) -> str:
        node = self.here()
        if not isinstance(name, str) or name not in node.roles:
            raise ValueError("%r is not among the nodes (%s)" % (name, choices(node.names)))
        return name

    def number(self, name: str | None) -> int:
        return self.here().names.index(self.me() if name is None else self.checked(name))

    def role(self, name: str | None) -> str:
        return self.here().roles[self.me() if name is None else self.checked(name)]

    def visit(self, name: str) -> bool:
        if self.alive is None:
            raise Refused("only an invariant can look at other nodes; a node sends a message")
        if self.checked(name) in self.alive:
            serials = Serials.current
            self.enter(self.alive[name])
            Serials.current = serials
        return name in self.alive

    def running(self, kind: Any) -> dict[str, Any]:
        before, roles = self.me(), self.program.roles
        self.visit(before)
        if isinstance(kind, str) and name_of(kind) in roles:
            kind = roles[name_of(kind)].kind
        if not isinstance(kind, type) or not any(issubclass(role.kind, kind) for role in roles.values()):
            raise ValueError("%s is not among the roles (%s)" % (word_of(kind), choices(roles)))
        found = {name: node.instance for name, node in (self.alive or {}).items() if isinstance(node.instance, kind)}
        if self.program.globals.places:
            for name, instance in found.items():
                self.visit(name)
                # A class holds the attributes of only one node at a time.  So a copy of the instance gets them.
                own = {word: getattr(instance, word) for word in self.program.globals.attributes_of(type(instance)) if hasattr(instance, word)}
                if own.keys() - vars(instance).keys():
                    found[name] = copy.copy(instance)
                    vars(found[name]).update(own)
            self.visit(before)
        return found

    # ---- messages ----

    def send(self, to: str, message: Any) -> None:
        node = self.acting or self.outside("send")
        if type(to) is not str or to not in node.roles:
            self.checked(to)
        self.outputs.append(f'{{"dest":"{to}","body":{self.body(message)}}}\n')

    def send_all(self, role: Any, message: Any) -> None:
        node = self.acting or self.outside("send")
        others, body = [name for name in self.nodes(role) if name != node.name], self.body(message)
        if others:
            self.outputs.append('{"dest":["%s"],"body":%s}\n' % ('","'.join(others), body))

    def body(self, message: Any) -> str:
        """The key "$" holds the shape.  It is left out where the receiver can tell the type from the message's name."""
        program, kind = self.program, type(message)
        name = program.simple_messages.get(kind)
        if name is not None:
            fields = program.codec.fields.get(kind)
            values = message.__dict__.values() if fields is None else message
            form = form_of(name, tuple(message.__dict__) if fields is None else fields)
            if form and PLAIN.issuperset(map(type, values)):
                return form % tuple([value if type(value) is int else AS_JSON[type(value)](value) for value in values])
        elif kind is dict and "type" in message:
            name = self.known("messages", message["type"])
            if name == message["type"] and type(message["type"]) is str:
                message = {key: value for key, value in message.items() if key != "type"}
        elif kind in program.codec.tags:
            name = self.known("messages", kind)
        try:
            plain, shape = program.codec.split(message)
        except RecursionError:
            raise ValueError("the message contains itself, or is nested too deeply") from None
        if type(plain) is not dict or kind is dict and shape is not None and shape[0] != ".dict" or name is None:
            raise TypeError('a message is an instance of a dataclass, or a dict with text as keys and its name under "type"; this is %.60r' % (message,))
        usual = program.codec.tags.get(program.message_classes.get(name, dict))
        body = {"type": name, **plain}
        if "type" in plain or "$" in plain:
            body = {"type": name, **{"." + key if key.lstrip(".") in ESCAPED else key: value for key, value in plain.items()}}
        if shape != usual:
            body["$"] = shape
        return dumps(body)

    def message_of(self, body: dict[str, Any]) -> Any:
        program, name = self.program, body.pop("type")
        kind = program.simple_kinds.get(name)
        if kind is not None and "$" not in body and ".type" not in body:
            fields = program.codec.fields.get(kind)
            return tuple.__new__(kind, body.values()) if fields == tuple(body) else program.codec.join_own(kind, body, None)
        shape = body.pop("$") if "$" in body else program.codec.tags.get(program.message_classes.get(name, dict))
        if ".type" in body or ".$" in body:
            body = {key[1:] if key.lstrip(".") in ESCAPED else key: value for key, value in body.items()}
        message = program.codec.join(body, shape)
        return {"type": name, **message} if type(message) is dict else message

    # ---- time and chance ----

    def arm(self, timer: str, milliseconds: float, jitter: int) -> None:
        node = self.acting or self.outside("arm a timer")
        if type(timer) is not str or timer not in node.role.timers:
            timer = self.known("timers", timer)
        if not 0 <= milliseconds < INT64_END:
            raise ValueError("a timer needs from 0 to 2**63 - 1 milliseconds, but got %r" % milliseconds)
        if type(jitter) is not int or not 0 <= jitter < INT64_END:
            raise ValueError("jitter is a whole number of milliseconds from 0, but got %r" % (jitter,))
        node.armed.add(timer)
        self.outputs.append(f'{{"arm":"{timer}","ms":{math.ceil(milliseconds)},"jitter":{jitter}}}\n' if jitter else
                            f'{{"arm":"{timer}","ms":{math.ceil(milliseconds)}}}\n')

    def disarm(self, timer: str) -> None:
        node = self.acting or self.outside("disarm a timer")
        if type(timer) is not str or timer not in node.role.timers:
            timer = self.known("timers", timer)
        if timer in node.armed:
            node.armed.remove(timer)
            self.outputs.append('{"disarm":"%s"}\n' % timer)

    def is_armed(self, timer: str) -> bool:
        return self.known("timers", timer) in self.here().armed

    def clock(self, question: str) -> int:
        return BEGINNING_MS if Loader.program is not None else int(self.ask(question, "read a clock"))

    def now(self) -> int:
        return self.clock('{"clock":"wall"}\n')

    def monotonic(self) -> int:
        return self.clock('{"clock":"monotonic"}\n')

    def draw(self, below: int) -> int:
        if operator.index(below) < 1:
            raise ValueError("there is no number from 0 to %d" % (below - 1))
        if below >= INT64_END:
            return bits(below.bit_length() + 64) % below
        return int(self.ask('{"random":%d}\n' % below, "draw a random number"))

    def rarely(self, name: str) -> bool:
        return "true" in self.ask('{"rarely":%s}\n' % quote(name), "take a rare path")

    # ---- requests, files and states ----

    def put(self, what: str, output: dict[str, Any]) -> None:
        if self.acting is None:
            self.outside(what)
        self.outputs.append(dumps(output) + "\n")

    def answer(self, request: int, value: object, result: zksim.Result) -> None:
        if not isinstance(request, int) or not 0 < request < 2 * INT64_END:
            raise ValueError("%r is not the number of a request" % (request,))
        if isinstance(value, zksim.Result):
            raise TypeError("the second argument is the value; write zksim.answer(request, result=zksim.%s)" % value.name)
        output: dict[str, Any] = {"answer": int(request)}
        if result is not zksim.OK:
            output["result"] = zksim.Result(result).value
        if value is not None:
            output["value"] = value if type(value) is str else answer_text(value)
        self.put("answer", output)

    def append(self, file: str, data: bytes) -> None:
        self.put("write a file", {"append": file, "data": str(memoryview(data), "latin-1")})

    def replace(self, file: str, data: bytes) -> None:
        self.put("write a file", {"replace": file, "data": str(memoryview(data), "latin-1")})

    def sync(self, file: str) -> None:
        self.put("write a file", {"sync": file})

    def read(self, file: str) -> bytes:
        files = (self.acting or self.outside("read a file")).files
        if files is None:
            raise Refused("a file can be read only while the node starts; read it in start(), and keep the contents in a variable")
        return files.get(file, "").encode("latin-1")

    def pack(self, records: Iterable[Any]) -> bytes:
        return self.program.codec.pack(records)

    def unpack(self, data: bytes) -> list[Any]:
        return self.program.codec.unpack(data)

    def become(self, state: Any) -> None:
        if self.acting is None:
            self.outside("change its state")
        if type(state) is not str or state not in self.program.names["states"]:
            state = self.known("states", word_of(state))
        self.outputs.append('{"become":"%s"}\n' % state)

    def zookeeper(self, call: str, then: Any = None, watch: Any = None, **keys: Any) -> None:
        node = self.acting or self.outside("use ZooKeeper")
        for key, callback in (("then", then), ("watch", watch)):
            if callback is not None:
                if callback not in node.callback_numbers:  # as in C, the same function watches a znode only once
                    node.callbacks.append(callback)
                    node.callback_numbers[callback] = len(node.callbacks)
                keys[key] = node.callback_numbers[callback]
        if isinstance(keys.get("data"), (str, int)) or callable(keys.get("data")):
            raise TypeError("the second argument is the znode's data as bytes, such as b\"\" or text.encode()")
        if "data" in keys:
            keys["data"] = str(memoryview(keys["data"]), "latin-1")
        self.put("use ZooKeeper", {"zk": call, **keys})
