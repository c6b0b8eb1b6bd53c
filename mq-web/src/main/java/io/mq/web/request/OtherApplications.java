package io.mq.web.request;

import java.util.List;
import java.util.stream.Stream;

/** The applications that the launcher deploys beside mq. The hooks in the shared listener leave their requests alone. */
public final class OtherApplications {

    private static final List<String> CONTEXT_ROOTS = Stream.of(
                    System.getProperty("io.mq.launcher.applications", "").split(","))
            .filter(root -> !root.isEmpty())
            .toList();

    private OtherApplications() {}

    public static boolean serve(String path) {
        for (String root : CONTEXT_ROOTS) {
            if (path.equals(root) || path.startsWith(root + "/") || path.startsWith(root + ";")) {
                return true;
            }
        }
        return false;
    }
}
