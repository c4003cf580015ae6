package dev.hone.reward.code;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;

/**
 * Starts Java tests in the JVM of an answer. It reads the mark before any code of the answer runs, and prints it after
 * the tests. Only this class is copied there, so it must not use other classes of Hone.
 */
final class TestMain {
    private TestMain() {}

    /** @param args the class with the tests, and its method that runs them */
    public static void main(String[] args) throws Throwable {
        String mark = new String(System.in.readAllBytes(), StandardCharsets.UTF_8).lines().findFirst().orElseThrow();
        var out = System.out;
        for (Method method : Class.forName(args[0]).getDeclaredMethods()) {
            if (!method.getName().equals(args[1])) { continue; }
            try {
                call(method);
            } catch (InvocationTargetException failed) {
                throw failed.getCause() == null ? failed : failed.getCause();
            }
            out.println("\n" + mark);
            return;
        }
    }

    private static void call(Method method) throws ReflectiveOperationException {
        Object target = null;
        if (!Modifier.isStatic(method.getModifiers())) {
            var constructor = method.getDeclaringClass().getDeclaredConstructor();
            constructor.setAccessible(true);
            target = constructor.newInstance();
        }
        method.setAccessible(true);
        method.invoke(target, method.getParameterCount() == 0 ? new Object[0] : new Object[]{new String[0]});
    }
}
