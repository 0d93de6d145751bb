#!/usr/bin/env bash
# tests/lint/javac.sh FILE...: compiles the Java host, and then these programs, with all warnings as errors.
set -euo pipefail
class_path=build/java/zksim.jar
for jar in curator-{recipes,test} zookeeper-recipes-{lock,election} junit4 junit-jupiter-api jackson-databind \
    mockito-core asm-all; do
    class_path+=:/usr/share/java/$jar.jar
done
rm -rf build/java
java -XX:TieredStopAtLevel=1 sim/plugin/java/Build.java sim/plugin/java build/java /usr/share/java/asm-all.jar \
    -Xlint:all -Werror
# -path: Debian's jars name others that are not installed.
javac -J-XX:TieredStopAtLevel=1 --release 17 -proc:none -encoding UTF-8 -Xlint:all,-path -Werror -d build/java/users \
    -cp "$class_path" sim/plugin/java/Build.java "$@"
