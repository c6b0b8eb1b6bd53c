package io.mq.cli.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;
import io.mq.cli.shell.ExitException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The message types in a file from {@code protoc -o} or {@code buf build}. All failures are usage errors. */
final class DescriptorSet {

    /** Larger than real schemas, and small enough that a wrong file does not exhaust the heap. */
    private static final int BYTES_MAX = 16 << 20;

    /** Keeps an error message to a few lines. */
    private static final int LISTED_TYPES_MAX = 20;

    private static final Pattern SOURCE = Pattern.compile("\\b(syntax|edition)\\s*=|\\bmessage\\s+\\w+\\s*\\{");

    private static final List<FileDescriptor> WELL_KNOWN = List.of(
            AnyProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            WrappersProto.getDescriptor());

    private final Path path;
    private final Map<String, FileDescriptorProto> unlinked = new HashMap<>();
    private final Map<String, FileDescriptor> linked = new HashMap<>();

    private DescriptorSet(Path path) {
        this.path = path;
        WELL_KNOWN.forEach(file -> linked.put(file.getName(), file));
    }

    static DescriptorSet read(Path path) {
        DescriptorSet set = new DescriptorSet(path);
        try (InputStream in = Files.newInputStream(path)) {
            set.load(in.readNBytes(BYTES_MAX + 1));
        } catch (IOException e) {
            throw ExitException.unreadable("--proto", path, e);
        }
        return set;
    }

    private void load(byte[] bytes) {
        if (bytes.length > BYTES_MAX) {
            throw refusal("is larger than " + (BYTES_MAX >> 20) + " MiB");
        }
        List<FileDescriptorProto> files = tryParse(bytes);
        if (files.stream().allMatch(file -> file.getMessageTypeCount() == 0)) {
            boolean isSource =
                    SOURCE.matcher(new String(bytes, StandardCharsets.UTF_8)).find();
            throw refusal(isSource ? "is .proto source text" : "is not a descriptor set with message types");
        }
        files.forEach(file -> unlinked.put(file.getName(), file));
        files.forEach(file -> link(file.getName()));
    }

    private static List<FileDescriptorProto> tryParse(byte[] bytes) {
        try {
            return FileDescriptorSet.parseFrom(bytes).getFileList();
        } catch (InvalidProtocolBufferException e) {
            return List.of();
        }
    }

    private FileDescriptor link(String name) {
        if (linked.containsKey(name)) {
            return linked.get(name);
        }
        // Removing the file ends a cycle of imports.
        FileDescriptorProto file = unlinked.remove(name);
        if (file == null) {
            throw refusal("lacks the imported file " + name);
        }
        FileDescriptor[] imports =
                file.getDependencyList().stream().map(this::link).toArray(FileDescriptor[]::new);
        try {
            linked.put(name, FileDescriptor.buildFrom(file, imports));
        } catch (DescriptorValidationException | IllegalArgumentException e) {
            throw refusal("is invalid (" + e.getMessage() + ")");
        }
        return linked.get(name);
    }

    private ExitException refusal(String why) {
        return ExitException.usageError("--proto " + path + " " + why + "; create a descriptor set with"
                + " 'protoc --include_imports -o schema.binpb FILE.proto' or 'buf build -o schema.binpb'");
    }

    List<Descriptor> types() {
        return linked.values().stream()
                .flatMap(file -> withNested(file.getMessageTypes()))
                .toList();
    }

    private static Stream<Descriptor> withNested(List<Descriptor> types) {
        return types.stream()
                .filter(type -> !type.getOptions().getMapEntry())
                .flatMap(type -> Stream.concat(Stream.of(type), withNested(type.getNestedTypes())));
    }

    /** @param name a full name or an unambiguous last part of one; null if the set has only one type */
    Descriptor type(String name) {
        List<Descriptor> own = new ArrayList<>();
        for (Descriptor type : types()) {
            if (type.getFullName().equals(name)) {
                return type;
            }
            if (!WELL_KNOWN.contains(type.getFile())) {
                own.add(type);
            }
        }
        List<Descriptor> matches = own.stream()
                .filter(type -> name == null || type.getFullName().endsWith("." + name))
                .toList();
        if (matches.size() == 1) {
            return matches.get(0);
        }
        List<Descriptor> offered = matches.isEmpty() ? own : matches;
        throw ExitException.usageError("%s has %s%s; set --proto-type to one of %s%s"
                .formatted(
                        path,
                        matches.isEmpty() ? "no message type" : "several message types",
                        name == null ? "" : " named '" + name + "'",
                        offered.stream()
                                .map(Descriptor::getFullName)
                                .sorted()
                                .limit(LISTED_TYPES_MAX)
                                .collect(Collectors.joining(", ")),
                        offered.size() > LISTED_TYPES_MAX
                                ? " and " + (offered.size() - LISTED_TYPES_MAX) + " more"
                                : ""));
    }
}
