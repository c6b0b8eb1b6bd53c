package io.mq.jms.internal.session;

import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMSUSPEND;

import io.mq.client.Transaction;
import io.mq.jms.internal.client.CurrentTransaction;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps an XA session's work from taking effect outside its branch when another thread ends that branch. Narayana does
 * so after a timeout, and Atomikos when a shared connection closes.
 *
 * <ul>
 *   <li>A call or listener that began in a branch is <em>pinned</em> to it.
 *   <li>A branch that one thread starts and another ends <em>fences</em> the session, because the application may not
 *       know of the end. Only the ending thread can work until that branch is committed or prepared, or the next starts.
 * </ul>
 *
 * <p>Thread-safe and non-blocking.
 */
final class BranchGuard implements CurrentTransaction {
    private record Association(String branch, Transaction transaction, Thread starter) {}

    private record Fence(String branch, Thread ender) {}

    private final Runnable resumeListeners;
    private final Map<Thread, String> pinnedBranches = new HashMap<>();

    /** The active or suspended association, or null. */
    private Association association;

    private boolean isActive;

    /** Null unless the session is fenced. */
    private Fence fence;

    BranchGuard(Runnable resumeListeners) {
        this.resumeListeners = resumeListeners;
    }

    @Override
    public synchronized Optional<Transaction> get() {
        String expected = callersBranch();
        if (expected == null) {
            return Optional.empty();
        }
        if (!isActive || !association.branch.equals(expected)) {
            throw new IllegalStateException(
                    "another thread has ended or rolled back the transaction, probably after a timeout or to close the connection; begin a new one, or create a new session");
        }
        return Optional.of(association.transaction);
    }

    /** Returns the branch in which the calling thread expects to work, or null. */
    private String callersBranch() {
        Thread caller = Thread.currentThread();
        if (pinnedBranches.containsKey(caller)) {
            return pinnedBranches.get(caller);
        }
        if (isActive) {
            return association.branch;
        }
        return fence == null || fence.ender == caller ? null : fence.branch;
    }

    @Override
    public synchronized Runnable pin() {
        String branch = callersBranch();
        boolean isOutermost = branch != null && pinnedBranches.putIfAbsent(Thread.currentThread(), branch) == null;
        return isOutermost ? this::unpin : () -> {};
    }

    private synchronized void unpin() {
        pinnedBranches.remove(Thread.currentThread());
    }

    synchronized boolean isFenced() {
        return fence != null;
    }

    synchronized void started(String branch, Transaction transaction) {
        association = new Association(branch, transaction, Thread.currentThread());
        isActive = true;
        fence = null;
        changed();
    }

    synchronized void ending(String branch, int flags) {
        if (association == null || !association.branch.equals(branch)) {
            return;
        }
        if (association.starter != Thread.currentThread() && (isActive || flags == TMFAIL)) {
            fence = new Fence(branch, Thread.currentThread());
            association.transaction.whenTransacted(() -> liftFence(branch));
        }
        isActive = false;
        association = flags == TMSUSPEND ? association : null;
        changed();
    }

    private void changed() {
        // A listener may end its own branch and start the next.
        unpin();
        resumeListeners.run();
    }

    private synchronized void liftFence(String branch) {
        if (fence != null && fence.branch.equals(branch)) {
            fence = null;
            resumeListeners.run();
        }
    }
}
