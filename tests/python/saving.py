#!/usr/bin/python3
"""tests/python/saving.py ZKSIM: the text in which the explorer keeps the state of a node in Python."""
import collections
import dataclasses
import decimal
import enum
import fractions
import functools
import os
import random
import re
import sys
import typing

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import TOP, check, run_tests

sys.path.append(os.path.join(TOP, "sim/plugin/python/zksim_host/protocols"))
from saved import Codec, Unsavable

NOTHING = object()
CODEC = Codec([NOTHING])
Color = enum.Enum("Color", "RED GREEN")
Bits = enum.Flag("Bits", "A B")
Point = collections.namedtuple("Point", "x y")


@dataclasses.dataclass(frozen=True)
class Entry:
    term: int
    value: typing.Any = None


class Box:
    def __init__(self, **attributes):
        self.__dict__.update(attributes)

    def get(self):
        return self.value


class Slotted:
    __slots__ = ("value",)


def again(value):
    text = CODEC.freeze(value)
    copy = Codec([NOTHING]).thaw(text)
    check(CODEC.freeze(copy) == text, f"another text after a round trip: {text}")
    return copy


def test_values_come_back():
    for value in (None, True, 1, 1.0, -0.0, float("inf"), 2 ** 80, "é\0\n\ud800", b"\0\xff", bytearray(b"a"), (), [[]], {1: (2,), (3,): None}, {1, "a"},
                  frozenset({Entry(1)}), Color.RED, Bits.A | Bits.B, Point(1, [2]), Entry(1, Entry(2)), Entry, len, again, os.path, range(3), 1j,
                  collections.deque([1], 4), collections.Counter("aab"), collections.OrderedDict(b=1, a=2), collections.defaultdict(list, a=[1]),
                  decimal.Decimal("1.10"), fractions.Fraction(1, 3), re.compile("a+"), NOTHING):
        copy = again(value)
        check(type(copy) is type(value) and copy == value and (isinstance(value, set) or repr(copy) == repr(value)), f"{value!r} became {copy!r}")


def test_equal_states_give_equal_text():
    for one, other in (({0, 1, 2}, {2, 1, 0}), (Box(a=1, b=2), Box(b=2, a=1)), (["ab"] * 2, ["ab", "".join("ab")]), ([(1, 2)] * 2, [(1, 2), tuple([1, 2])]),
                       ({Box(n=n) for n in range(50)}, {Box(n=n) for n in range(49, -1, -1)})):
        check(CODEC.freeze(one) == CODEC.freeze(other), f"{one} and {other} differ")


def test_states_that_can_behave_differently_differ():
    shared = []
    values = [0, False, 0.0, "0", None, [], (), {}, set(), frozenset(), {1: 0, 2: 0}, {2: 0, 1: 0}, [shared, shared], [[], []], Point(1, 2), (1, 2), [1, 2],
              Box(a=1), Box(b=1), NOTHING, object(), lambda: 1, lambda: 2]
    check(len({CODEC.freeze(value) for value in values}) == len(values), "two states have one text")


def test_small_sets_keep_their_order():
    draws = random.Random(1)
    for _ in range(200):
        value = draws.choice((set, frozenset))(map(draws.choice((int, Entry)), draws.sample(range(64), 4)))
        check(list(again(value)) == list(value), f"{value} has another order")


def test_sharing_and_cycles_stay():
    entry, slotted = Entry(1), Slotted()
    node = Box(log=[entry], last=entry, known={entry}, value=5, slotted=slotted)
    node.me, node.then, node.add, node.later, slotted.value = node, node.get, node.log.append, functools.partial(Box.get, node), node
    copy = again(node)
    copy.value = 6
    copy.add(7)
    check(copy.me is copy is copy.slotted.value and copy.log == [entry, 7] and copy.last is copy.log[0] is next(iter(copy.known)), "sharing is lost")
    check(copy.then() == copy.later() == 6 and node.log == [entry], "a callback belongs to the original")


def test_closures_share_their_variables():
    count = 0

    def add(step=2, *, times=1):
        nonlocal count
        count += step * times
        return add

    copy, get = again((add, lambda: count))
    check(copy() is copy and get() == 2 and count == 0, "the copies do not share a variable of their own")


def test_random_graphs():
    draws = random.Random(1)
    for _ in range(200):
        parts = [draws.choice((list, dict, Box, collections.deque))() for _ in range(6)]
        edges = [(draws.randrange(6), draws.randrange(6)) for _ in range(12)]
        for number, (start, end) in enumerate(edges):
            part = parts[start]
            if isinstance(part, (dict, Box)):
                (part if isinstance(part, dict) else vars(part))[f"k{number:02}"] = (parts[end],)
            else:
                part.append((parts[end],))
        copies = again(parts)
        for start, copy in enumerate(copies):
            held = copy.values() if isinstance(copy, dict) else vars(copy).values() if isinstance(copy, Box) else copy
            check([id(one[0]) for one in held] == [id(copies[end]) for first, end in edges if first == start], f"another graph than {edges}")


def test_what_cannot_be_saved_is_named():
    class Local:
        pass

    deep = []
    for _ in range(5000):
        deep = [deep]
    for value, said in (((n for n in range(3)), "Box.held holds a generator"), (Local(), "Box.held holds the class Local"), (deep, "nested too deeply")):
        try:
            CODEC.freeze(Box(held=[value]))
            check(False, f"saved: {said}")
        except Unsavable as error:
            check(said in str(error), str(error))
    check(again([[]]) == [[]], "a failure leaves something behind")


run_tests(globals())
