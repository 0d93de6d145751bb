/* Linked into a program whose lines are counted, so that its workers, too, write down what they reached. */
void __gcov_dump(void);
_Noreturn void __real__exit(int status);

_Noreturn void __wrap__exit(int status)
{
    __gcov_dump();
    __real__exit(status);
}
