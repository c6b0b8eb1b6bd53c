package io.mq.ejb.ratisfixes;

/**
 * A state machine that has the followers told at once what is committed. The engine alone tells them with the next entry or
 * heartbeat, which is late for callers that wait at one of them. The state machine also says when other replicas may ask it
 * something.
 */
public interface Followed {

    /** @param wake has a follower be told what it does not know */
    void following(Runnable wake);

    /** The follower is told no more. */
    void followingEnds(Runnable wake);

    /**
     * Whether other replicas' requests may come. While its log is opened a second time, the others go on sending, and
     * Ratis 3.2.2 fails to open it where it is asked something meanwhile.
     */
    boolean isTakingRequests();

    /** Orders the requests to this replica's log, from when the log is opened until it is closed. */
    AppendsInTurn appends();
}
