package zksim.host.code;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;

/** Reads the fields of the libraries' objects. A getter would be simulated code, with points of its own. */
public final class Fields {
    private static final ClassValue<Map<String, Field>> KNOWN = new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            return new HashMap<>();
        }
    };

    private Fields() { }

    /** Follows the names from one object to the next. */
    public static Object get(Object first, String... names) throws ReflectiveOperationException {
        Object object = first;
        for (String name : names) {
            object = find(object.getClass(), name).get(object);
        }
        return object;
    }

    /** Returns null if there is no such object or field. */
    public static Object getIfAny(Object object, String name) throws ReflectiveOperationException {
        Field field = object == null ? null : findOrNull(object.getClass(), name);
        return field == null ? null : field.get(object);
    }

    public static void set(Object object, String name, Object value) throws ReflectiveOperationException {
        find(object.getClass(), name).set(object, value);
    }

    private static Field find(Class<?> type, String name) throws NoSuchFieldException {
        Field field = findOrNull(type, name);
        if (field == null) {
            throw new NoSuchFieldException(type.getName() + " has no field " + name);
        }
        return field;
    }

    private static Field findOrNull(Class<?> type, String name) {
        Map<String, Field> fields = KNOWN.get(type);
        if (fields.isEmpty()) {
            for (Class<?> at = type; at.getClassLoader() != null; at = at.getSuperclass()) {
                for (Field field : at.getDeclaredFields()) {
                    field.setAccessible(true);
                    fields.putIfAbsent(field.getName(), field);
                }
            }
        }
        return fields.get(name);
    }
}
