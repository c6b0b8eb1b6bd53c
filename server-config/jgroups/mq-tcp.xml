<!--
  The JGroups stack for node discovery and failure detection. No acknowledged write depends on it.

  Each node replaces these placeholders:
    mq.cluster.host, mq.cluster.port   the host and port of mq.cluster.addr
    mq.cluster.seeds                   the seeds as host[port],host[port], or the name from dns:name:port

  If mq.cluster.seeds is a dns:name, mq replaces TCPPING with DNS_PING. If mq.cluster.tls.* is set, mq enables TLS in
  the TCP transport. To customize the stack, edit a copy of this file and set mq.cluster.stack to its path.
-->
<config xmlns="urn:org:jgroups">
    <!-- Without tcp_nodelay, a response can be delayed by 40 ms. Each peer has its own sender thread, so a peer that
         stops reading does not block the others. max_length only needs to fit the largest fragment and its headers. The
         diagnostics port (diag) is off, because it exposes internal state over the network. -->
    <TCP bind_addr="${mq.cluster.host}"
         bind_port="${mq.cluster.port}"
         port_range="0"
         tcp_nodelay="true"
         sock_conn_timeout="1s"
         linger="0"
         enable_suspect_events="true"
         max_length="1M"
         bundler_type="per-destination"
         bundler.use_single_sender_thread="false"
         bundler.capacity="2048"
         thread_pool.min_threads="0"
         thread_pool.max_threads="16"
         thread_pool.keep_alive_time="30s"
         diag.enabled="false"/>
    <TCPPING initial_hosts="${mq.cluster.seeds}"
             port_range="0"
             async_discovery="true"/>
    <!-- Detects a healed network partition within two or three seconds. -->
    <MERGE3 min_interval="500"
            max_interval="1500"
            check_interval="2500"/>
    <!-- A crashed process is detected at once by its closed connections (enable_suspect_events), and a frozen process
         by missed heartbeats. This avoids FD_SOCK, which needs an extra port that TLS does not cover. -->
    <FD_ALL3 timeout="4s"
             interval="1s"/>
    <VERIFY_SUSPECT2 timeout="100ms"/>
    <pbcast.NAKACK2 use_mcast_xmit="false"/>
    <!-- Acknowledge every message at once. A sender keeps unacknowledged messages in memory, which by default is up to
         half a second of traffic. -->
    <UNICAST3 ack_threshold="1"
              xmit_interval="200"/>
    <pbcast.STABLE desired_avg_gossip="50s"
                   max_bytes="4M"/>
    <!-- A merge waits up to half of merge_timeout for all members of the previous views, and one of them may be down.
         With the default of 5 s, that delays recovery from a network partition. A member that was merely slow joins in
         the next merge. -->
    <pbcast.GMS print_local_addr="false"
                merge_timeout="2s"
                join_timeout="1s"
                leave_timeout="500"
                view_ack_collection_timeout="1s"/>
    <UFC max_credits="4M"
         min_threshold="0.4"/>
    <MFC max_credits="2M"
         min_threshold="0.4"/>
    <FRAG4 frag_size="60K"/>
</config>
