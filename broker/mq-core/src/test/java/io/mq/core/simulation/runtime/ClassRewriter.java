package io.mq.core.simulation.runtime;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.SimpleRemapper;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Replaces the sources of nondeterminism in a class: thread pools, monitors, waits, timers and identity hashes. */
final class ClassRewriter {
    private static final String SUBSTITUTES = Type.getInternalName(Substitutes.class);
    private static final String TAKES_OBJECT = "(Ljava/lang/Object;)V";

    /** The methods that have a substitute, each as its owner, its name and the substitute's descriptor. */
    private static final Set<String> REPLACED = Arrays.stream(Substitutes.class.getMethods())
            .filter(method -> method.isAnnotationPresent(Substitutes.Replaces.class))
            .map(
                    method -> Type.getInternalName(method.getAnnotation(Substitutes.Replaces.class)
                                    .value()) + "." + method.getName() + Type.getMethodDescriptor(method))
            .collect(Collectors.toSet());

    /** Calls that would escape the scheduler. Without a substitute, they fail the run. */
    private static final Pattern REFUSED = Pattern.compile(String.join(
            "|",
            "java/lang/(Thread\\.(sleep|join)|Object\\.wait|System\\.currentTimeMillis)\\(.*",
            "java/(time/Instant\\.now|util/UUID\\.randomUUID).*",
            "java/util/concurrent/(locks/|Executors\\.new|ThreadLocalRandom|CountDownLatch|Semaphore\\.acquire).*",
            "java/util/concurrent/\\w*(Future\\.get|Queue\\.take)\\(.*",
            "java/util/concurrent/CompletableFuture\\.(\\w+Async|delayedExecutor)(?!.*Executor;\\)).*"));

    private static final SimpleRemapper POOLS = new SimpleRemapper(
            Opcodes.ASM9,
            Map.of(
                    Type.getInternalName(ThreadPoolExecutor.class), Type.getInternalName(SimulatedExecutor.class),
                    Type.getInternalName(ScheduledThreadPoolExecutor.class),
                            Type.getInternalName(SimulatedExecutor.class)));

    private ClassRewriter() {}

    static byte[] rewrite(ClassReader original) {
        ClassNode type = new ClassNode();
        original.accept(new ClassRemapper(type, POOLS), ClassReader.EXPAND_FRAMES);
        for (MethodNode method : type.methods) {
            if ((method.access & Opcodes.ACC_SYNCHRONIZED) != 0) {
                synchronizeExplicitly(type, method);
            }
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                substitute(method.instructions, instruction);
            }
            if (type.name.endsWith("/CommandCodec") && method.name.equals("encode")) {
                method.instructions.insert(call("journaled", TAKES_OBJECT));
                method.instructions.insert(new VarInsnNode(Opcodes.ALOAD, 0));
            }
        }
        replaceIdentityHash(type);
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }

    private static void substitute(InsnList code, AbstractInsnNode instruction) {
        if (instruction.getOpcode() == Opcodes.MONITORENTER) {
            code.set(instruction, call("monitorEnter", TAKES_OBJECT));
        } else if (instruction.getOpcode() == Opcodes.MONITOREXIT) {
            code.insertBefore(instruction, new InsnNode(Opcodes.POP));
            code.set(instruction, call("monitorExit", "()V"));
        } else if (instruction instanceof MethodInsnNode call) {
            Optional<String> descriptor =
                    findSubstitute(call.owner, call.name, call.desc, call.getOpcode() == Opcodes.INVOKESTATIC);
            if (descriptor.isPresent()) {
                code.set(call, call(call.name, descriptor.get()));
            } else if (REFUSED.matcher(call.owner + "." + call.name + call.desc).matches()) {
                code.insertBefore(call, new LdcInsnNode(call.owner + "." + call.name));
                code.insertBefore(call, call("refuse", "(Ljava/lang/String;)V"));
            }
        } else if (instruction instanceof InvokeDynamicInsnNode reference
                && reference.bsmArgs.length > 1
                && reference.bsmArgs[1] instanceof Handle target) {
            findSubstitute(
                            target.getOwner(),
                            target.getName(),
                            target.getDesc(),
                            target.getTag() == Opcodes.H_INVOKESTATIC)
                    .ifPresent(descriptor -> reference.bsmArgs[1] =
                            new Handle(Opcodes.H_INVOKESTATIC, SUBSTITUTES, target.getName(), descriptor, false));
        }
    }

    /** Returns the descriptor of a method's substitute. */
    private static Optional<String> findSubstitute(String owner, String name, String descriptor, boolean isStatic) {
        return Optional.of(isStatic ? descriptor : "(L" + owner + ";" + descriptor.substring(1))
                .filter(substitute -> REPLACED.contains(owner + "." + name + substitute));
    }

    /** Turns a synchronized method into {@code monitorEnter(this); try { ... } finally { monitorExit(); }}. */
    private static void synchronizeExplicitly(ClassNode type, MethodNode method) {
        method.access &= ~Opcodes.ACC_SYNCHRONIZED;
        InsnList code = method.instructions;
        for (AbstractInsnNode instruction : code.toArray()) {
            if (instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.RETURN) {
                code.insertBefore(instruction, call("monitorExit", "()V"));
            }
        }
        LabelNode start = new LabelNode();
        LabelNode handler = new LabelNode();
        code.insert(start);
        code.insert(call("monitorEnter", TAKES_OBJECT));
        code.insert(
                (method.access & Opcodes.ACC_STATIC) == 0
                        ? new VarInsnNode(Opcodes.ALOAD, 0)
                        : new LdcInsnNode(Type.getObjectType(type.name)));
        code.add(handler);
        code.add(new FrameNode(Opcodes.F_NEW, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"}));
        code.add(call("monitorExit", "()V"));
        code.add(new InsnNode(Opcodes.ATHROW));
        method.tryCatchBlocks.add(new TryCatchBlockNode(start, handler, handler, null));
    }

    /** Gives all instances the same hash, so that hash tables iterate over them in the same order in every run. */
    private static void replaceIdentityHash(ClassNode type) {
        if (type.superName.equals("java/lang/Object")
                && (type.access & Opcodes.ACC_INTERFACE) == 0
                && type.methods.stream().noneMatch(method -> method.name.equals("hashCode"))) {
            MethodNode hash = new MethodNode(Opcodes.ACC_PUBLIC, "hashCode", "()I", null, null);
            hash.instructions.add(new LdcInsnNode(type.name.hashCode()));
            hash.instructions.add(new InsnNode(Opcodes.IRETURN));
            type.methods.add(hash);
        }
    }

    private static MethodInsnNode call(String name, String descriptor) {
        return new MethodInsnNode(Opcodes.INVOKESTATIC, SUBSTITUTES, name, descriptor, false);
    }
}
