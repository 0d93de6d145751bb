package zksim.host.programs;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import zksim.host.code.Bytecode;
import zksim.host.code.Fields;
import zksim.host.code.ProgramLoader;

/** Runs a program's tests with the JUnit on its class path, which the host knows only by reflection. */
final class JUnit {
    /** The names that Maven's Surefire takes for tests. */
    private static final String TEST_NAME = "(.*\\.)?(Test[^.$]*|[^.$]*(Test|Tests|TestCase))";
    private static final List<String> MARKS_OF_JUNIT_4 =
        List.of("Lorg/junit/Test;", "Lorg/junit/runner/RunWith;", "junit/framework/TestCase");
    private static final String JUPITER = "org/junit/jupiter/";
    private static final String PLATFORM = "org.junit.platform.";

    private final ProgramCopy copy;
    private final List<Failure> failures = new ArrayList<>();
    private long passedCount;

    private record Failure(Object test, Object error) { }

    JUnit(ProgramCopy copy) {
        this.copy = copy;
    }

    /** Without names, it finds those of all test classes. */
    static List<String> testsOf(List<String> names, Owners owners, ProgramLoader loader) throws BadProgram {
        List<String> tests = new ArrayList<>(names);
        for (String name : names.isEmpty() ? owners.classes : List.<String>of()) {
            byte[] bytes = name.matches(TEST_NAME) ? loader.read(name.replace('.', '/')) : null;
            if (bytes != null && !Modifier.isAbstract(Bytecode.reader(bytes).getAccess())
                && mayHaveTests(bytes, loader)) {
                tests.add(name);
            }
        }
        if (tests.isEmpty()) {
            throw new BadProgram("the folders of the class path have no test class; add target/test-classes, or name "
                + "the classes");
        }
        return tests;
    }

    /** Jupiter also finds tests in nested classes and behind other annotations, so it decides for itself. */
    static boolean mayHaveTests(byte[] bytes, ProgramLoader loader) {
        return inherits(bytes, loader, MARKS_OF_JUNIT_4) || loader.findResource(JUPITER + "api/Test.class") != null;
    }

    private static boolean inherits(byte[] bytes, ProgramLoader loader, List<String> marks) {
        return bytes != null && (marks.stream().anyMatch(mark -> Survey.mentions(bytes, mark))
            || inherits(loader.read(Bytecode.reader(bytes).getSuperName()), loader, marks));
    }

    /** Says how many have passed, if all have. Without its vintage engine, the platform would skip those of JUnit 4. */
    String run() throws ReflectiveOperationException {
        ProgramLoader loader = copy.program.loader;
        for (String test : copy.program.tests) {
            long passedBefore = passedCount;
            byte[] bytes = loader.read(Program.classOf(test).replace('.', '/'));
            boolean isOlder = inherits(bytes, loader, MARKS_OF_JUNIT_4);
            if (isOlder) {
                runWithJUnit4(test);
            }
            if (isOlder ? inherits(bytes, loader, List.of(JUPITER + "api/Test;")) : mayHaveTests(bytes, loader)) {
                runOnPlatform(test);
            }
            if (!copy.program.command.arguments.isEmpty() && passedCount == passedBefore && failures.isEmpty()) {
                refuseNone(test);
            }
        }
        if (!failures.isEmpty()) {
            failures.forEach(failure -> copy.show(failure.test + " has failed"));
            Failure first = failures.get(0);
            if (first.test.toString().startsWith("initializationError")) {
                copy.end(Failures.refusal("JUnit cannot run " + first.test + ": "
                    + String.valueOf(((Throwable) first.error).getMessage()).replaceAll("\\s+", " ")));
            }
            copy.failures.fail("the test " + first.test + " fails with ", (Throwable) first.error);
        }
        if (passedCount == 0) {
            refuseNone(String.join(", ", copy.program.tests));
        }
        return passedCount + (passedCount == 1 ? " test" : " tests") + " passed";
    }

    private void refuseNone(String tests) {
        copy.end(Failures.refusal("JUnit has run no test of " + tests
            + "; check the names, and that the tests are not disabled"));
    }

    private void runWithJUnit4(String test) throws ReflectiveOperationException {
        Class<?> requests = require("org.junit.runner.Request", "JUnit 4");
        Object core = require("org.junit.runner.JUnitCore", "JUnit 4").getConstructor().newInstance();
        String[] parts = test.split("#", 2);
        Class<?> type = copy.program.loader.loadClass(parts[0]);
        Object request = parts.length == 1 ? call(requests, "aClass", type) : call(requests, "method", type, parts[1]);
        Object result = call(core, "run", request);
        for (Object failure : (List<?>) call(result, "getFailures")) {
            failures.add(new Failure(call(failure, "getTestHeader"), call(failure, "getException")));
        }
        Object skipped = Fields.getIfAny(result, "assumptionFailureCount");
        passedCount += (Integer) call(result, "getRunCount") - (Integer) call(result, "getFailureCount")
            - (skipped instanceof Number count ? count.intValue() : 0);
    }

    /** Maven adds the launcher by itself, so a project's own class path often lacks it. */
    private void runOnPlatform(String test) throws ReflectiveOperationException {
        String jar = "junit-platform-launcher";
        Object builder = call(require(PLATFORM + "launcher.core.LauncherDiscoveryRequestBuilder", jar), "request");
        require("org.junit.jupiter.engine.JupiterTestEngine", "junit-jupiter-engine");
        Class<?> selectors = require(PLATFORM + "engine.discovery.DiscoverySelectors", "junit-platform-engine");
        call(builder, "selectors", List.of(call(selectors, test.contains("#") ? "selectMethod" : "selectClass", test)));
        Object listener = require(PLATFORM + "launcher.listeners.SummaryGeneratingListener", jar).getConstructor()
            .newInstance();
        Object listeners = Array.newInstance(require(PLATFORM + "launcher.TestExecutionListener", jar), 1);
        Array.set(listeners, 0, listener);
        call(call(require(PLATFORM + "launcher.core.LauncherFactory", jar), "create"), "execute",
            call(builder, "build"), listeners);
        Object summary = call(listener, "getSummary");
        for (Object failure : (List<?>) call(summary, "getFailures")) {
            failures.add(new Failure(call(call(failure, "getTestIdentifier"), "getLegacyReportingName"),
                call(failure, "getException")));
        }
        passedCount += (Long) call(summary, "getTestsSucceededCount");
    }

    private Class<?> require(String name, String jar) {
        try {
            return copy.program.loader.loadClass(name);
        } catch (ClassNotFoundException absent) {
            copy.end(Failures.refusal("the class path lacks " + name + "; add the jar of " + jar));
            throw new AssertionError(absent);
        }
    }

    /** Calls the public method that takes these arguments. A Class as the receiver stands for a static call. */
    private static Object call(Object receiver, String name, Object... arguments) throws ReflectiveOperationException {
        for (Method method : (receiver instanceof Class<?> type ? type : receiver.getClass()).getMethods()) {
            Class<?>[] types = method.getParameterTypes();
            boolean fits = method.getName().equals(name) && types.length == arguments.length;
            for (int i = 0; fits && i < types.length; i++) {
                fits = types[i].isInstance(arguments[i]);
            }
            if (fits) {
                method.setAccessible(true);
                return method.invoke(receiver, arguments);
            }
        }
        throw new InvocationTargetException(new NoSuchMethodError(name));
    }
}
