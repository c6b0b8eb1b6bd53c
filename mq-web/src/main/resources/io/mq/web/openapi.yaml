openapi: 3.0.3
info:
  title: mq
  version: v1
  description: |
    Topics, messages, consumer groups, the node itself and its cluster.

    A request says what is declared here and nothing else: an unknown parameter or member is refused, and what is
    refused changes nothing. Names may also be written in snake case, such as `dead_letter`, whole numbers as text or
    with an exponent, and `null` stands for what is left out. Errors are problem+json.
servers:
  - url: /
security:
  - password: []
  - token: []
  - {}
tags:
  - name: topics
  - name: messages
  - name: groups
  - name: queues
  - name: overview
  - name: node
  - name: cluster
  - name: access
  - name: metrics
paths:
  /api/v1/topics:
    get:
      operationId: listTopics
      tags: [topics]
      summary: List topics with their figures
      parameters:
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/pageSize'
        - $ref: '#/components/parameters/pageToken'
        - $ref: '#/components/parameters/partOfName'
        - $ref: '#/components/parameters/order'
        - name: sort
          in: query
          description: "By name where it is missing"
          schema: { type: string, enum: [name, partitions, messages, bytes, scheduled, publishedPerSecond, deliveredPerSecond, groups, lag, dead] }
      responses:
        '200':
          description: One page
          content:
            application/json:
              schema: { $ref: '#/components/schemas/TopicList' }
        '400': { $ref: '#/components/responses/Invalid' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    post:
      operationId: createTopic
      tags: [topics]
      summary: Create a topic; one that is there with the same settings is fine
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/CreateTopic' }
      responses:
        '200':
          description: It was there
          content:
            application/json:
              schema: { $ref: '#/components/schemas/TopicDetails' }
        '201':
          description: It is new
          content:
            application/json:
              schema: { $ref: '#/components/schemas/TopicDetails' }
        '400': { $ref: '#/components/responses/Invalid' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}:
    get:
      operationId: describeTopic
      tags: [topics]
      summary: Describe a topic and its partitions
      parameters:
        - $ref: '#/components/parameters/topic'
      responses:
        '200':
          description: The topic
          content:
            application/json:
              schema: { $ref: '#/components/schemas/TopicDetails' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    patch:
      operationId: alterTopic
      tags: [topics]
      summary: Add partitions or change settings; what is left out stays
      parameters:
        - $ref: '#/components/parameters/topic'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/AlterTopic' }
      responses:
        '200':
          description: The topic as it is now
          content:
            application/json:
              schema: { $ref: '#/components/schemas/TopicDetails' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
    delete:
      operationId: deleteTopic
      tags: [topics]
      summary: Delete a topic with its messages and all offsets committed in it
      parameters:
        - $ref: '#/components/parameters/topic'
      responses:
        '204':
          description: It is gone
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/shred:
    post:
      operationId: shredTopic
      tags: [topics]
      summary: Delete an encrypted topic, go on to a spare master key, and learn which keys to destroy
      parameters:
        - $ref: '#/components/parameters/topic'
      responses:
        '200':
          description: It is gone
          content:
            application/json:
              schema: { $ref: '#/components/schemas/ShreddedTopic' }
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/messages:
    get:
      operationId: searchMessages
      tags: [messages]
      summary: "Search all partitions, without consuming"
      description: |
        A request reads 64 MiB or for 2 s, so an answer may be empty and have a cursor to go on with.
        `header.<name>=<value>`, which this document cannot declare, asks for a header; with an empty value, for any.
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/onlyPartition'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/text'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/cursor'
        - $ref: '#/components/parameters/foundMax'
        - $ref: '#/components/parameters/truncate'
        - $ref: '#/components/parameters/encoding'
        - name: order
          in: query
          description: "Which come first"
          schema: { type: string, enum: [newest, oldest], default: newest }
        - name: since
          in: query
          description: "Only messages of this time or later"
          schema: { type: string, format: date-time }
        - name: until
          in: query
          description: "Only messages of this time or earlier"
          schema: { type: string, format: date-time }
        - name: fromOffset
          in: query
          description: "The lowest offset in each partition"
          schema: { type: integer, format: int64, minimum: 0 }
        - name: toOffset
          in: query
          description: "The highest offset in each partition"
          schema: { type: integer, format: int64, minimum: 0 }
      responses:
        '200':
          description: "What this request has found"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/FoundMessages' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    post:
      operationId: publish
      tags: [messages]
      summary: Publish a message; the answer comes when it is as durable as it says
      description: |
        JSON says everything in the body. A body of any other type is the payload as it is, and the parameters say the rest:
        those below, and `header.<name>` for each header, which this document cannot declare.
      parameters:
        - $ref: '#/components/parameters/topic'
        - name: key
          in: query
          description: Of a body that is not JSON; messages with equal keys go to the same partition
          schema: { type: string }
        - name: partition
          in: query
          description: "Of a body that is not JSON; where it is missing, the key decides, or each partition takes its turn"
          schema: { type: integer, format: int32 }
        - name: durability
          in: query
          description: Of a body that is not JSON; the least that the answer may promise
          schema: { $ref: '#/components/schemas/Durability' }
        - name: deadLetter
          in: query
          description: "Of a body that is not JSON; publish to the topic's dead letters instead"
          schema: { type: boolean }
        - name: delay
          in: query
          description: "Of a body that is not JSON; it joins the topic after this time span"
          schema: { type: string }
        - name: deliverAt
          in: query
          description: "Of a body that is not JSON; it joins the topic then"
          schema: { type: string, format: date-time }
        - name: ttl
          in: query
          description: "Of a body that is not JSON; for how long it is delivered"
          schema: { type: string }
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/PublishMessage' }
          '*/*':
            schema: { type: string, format: binary }
      responses:
        '201':
          description: It is stored
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Acknowledged' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '413': { $ref: '#/components/responses/TooLarge' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        '507': { $ref: '#/components/responses/DiskFull' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/partitions/{partition}/messages:
    get:
      operationId: fetch
      tags: [messages]
      summary: Read messages from an offset on
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/partition'
        - name: offset
          in: query
          description: The first one to read; the oldest that is kept where it is missing
          schema: { type: integer, format: int64 }
        - name: max
          in: query
          description: Messages at the most
          schema: { type: integer, format: int32, minimum: 1, maximum: 1000, default: 100 }
        - name: maxBytes
          in: query
          description: The answer ends when this is exceeded; one message always fits
          schema: { type: integer, format: int32, minimum: 1, maximum: 8388608, default: 1048576 }
        - name: wait
          in: query
          description: "How long to wait for the first message, up to 30s"
          schema: { type: string, default: 0s, example: 10s }
        - $ref: '#/components/parameters/encoding'
      responses:
        '200':
          description: What there is
          content:
            application/json:
              schema: { $ref: '#/components/schemas/MessageList' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '416': { $ref: '#/components/responses/OutOfRange' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/partitions/{partition}/messages/kept:
    get:
      operationId: fetchKept
      tags: [messages]
      summary: Read unsettled messages that queue groups keep although retention has passed them
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/partition'
        - name: offset
          in: query
          description: The lowest one to read
          schema: { type: integer, format: int64, default: 0 }
        - $ref: '#/components/parameters/encoding'
      responses:
        '200':
          description: The next ones below startOffset, as they were published; none after the last
          content:
            application/json:
              schema: { $ref: '#/components/schemas/MessageList' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/partitions/{partition}/messages/{offset}:
    get:
      operationId: fetchRaw
      tags: [messages]
      summary: "Read one message's payload as it is"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/partition'
        - $ref: '#/components/parameters/offset'
      responses:
        '200':
          description: The payload; the rest is in headers
          headers:
            Mq-Message-Id: { schema: { type: string } }
            Mq-Offset: { schema: { type: integer, format: int64 } }
            Mq-Timestamp: { schema: { type: string, format: date-time } }
            Mq-Key: { description: In base64, schema: { type: string, format: byte } }
            Mq-Headers: { description: Written like a query string, schema: { type: string } }
          content:
            application/octet-stream:
              schema: { type: string, format: binary }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '416': { $ref: '#/components/responses/OutOfRange' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/scheduled/{scheduleId}:
    delete:
      operationId: cancelScheduled
      tags: [messages]
      summary: "Take back a message that is not due yet"
      parameters:
        - $ref: '#/components/parameters/topic'
        - name: scheduleId
          in: path
          required: true
          description: "As publishing has answered it"
          schema: { type: string }
      responses:
        '204':
          description: "It will not join the topic"
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/receive:
    post:
      operationId: receive
      tags: [queues]
      summary: "Lease messages; an unknown group becomes a queue group that begins at the oldest"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/Receive' }
      responses:
        '200':
          description: "What was ready, perhaps nothing"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Received' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/settle:
    post:
      operationId: settle
      tags: [queues]
      summary: "Say what has become of leased messages"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/Settle' }
      responses:
        '200':
          description: "One result for each, in order; some may have failed"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Settled' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/explain:
    get:
      operationId: explain
      tags: [queues]
      summary: "Why a message was or was not delivered to a group of either kind"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
        - name: partition
          in: query
          description: "That of the message"
          schema: { type: integer, format: int32, default: 0 }
        - name: offset
          in: query
          required: true
          description: "That of the message"
          schema: { type: integer, format: int64 }
      responses:
        '200':
          description: "In words and in fields"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Explained' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/messages:
    get:
      operationId: listQueuedMessages
      tags: [queues]
      summary: "List and search the messages in one state"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/state'
        - $ref: '#/components/parameters/search'
        - $ref: '#/components/parameters/encoding'
        - $ref: '#/components/parameters/pageToken'
        - name: pageSize
          in: query
          description: "Messages at the most; 0 means 100"
          schema: { type: integer, format: int32, minimum: 0, maximum: 1000, default: 100 }
        - $ref: '#/components/parameters/cause'
        - $ref: '#/components/parameters/reason'
      responses:
        '200':
          description: "One page, by partition and offset"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/QueuedMessageList' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/export:
    get:
      operationId: exportQueuedMessages
      tags: [queues]
      summary: "Download all messages in one state"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/state'
        - $ref: '#/components/parameters/search'
        - $ref: '#/components/parameters/encoding'
        - $ref: '#/components/parameters/cause'
        - $ref: '#/components/parameters/reason'
      responses:
        '200':
          description: "A QueuedMessage in each line; where it breaks off, the last line has a Problem under error"
          content:
            application/x-ndjson:
              schema: { type: string, format: binary }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/messages/{partition}/{offset}:
    patch:
      operationId: editMessage
      tags: [queues]
      summary: "Give a dead or parked message another content, for this group alone"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/partition'
        - $ref: '#/components/parameters/offset'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/EditMessage' }
      responses:
        '200':
          description: "The message, with its original"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/QueuedMessage' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/free:
    post:
      operationId: freeMessages
      tags: [queues]
      summary: "Make parked and delayed messages ready"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/Selection' }
      responses:
        '200':
          description: "How many were"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Changed' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/skip:
    post:
      operationId: skipMessages
      tags: [queues]
      summary: "Give up parked, delayed, blocked and dead messages"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/Selection' }
      responses:
        '200':
          description: "How many were"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Changed' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/reasons:
    get:
      operationId: listFailureReasons
      tags: [queues]
      summary: "Count dead or parked messages by why they have failed"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
        - name: state
          in: query
          description: "Of the messages"
          schema: { type: string, enum: [dead, parked], default: dead }
      responses:
        '200':
          description: "The 100 most frequent"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/FailureReasonList' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/discard:
    post:
      operationId: discardMessages
      tags: [queues]
      summary: "Give up dead or parked messages: all, named ones, or those that have failed in one way"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/Discard' }
      responses:
        '200':
          description: "How many were, or would be"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Changed' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/groups/{group}/redrive:
    get:
      operationId: showRedrive
      tags: [queues]
      summary: "How far the last redrive has come"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: "The job"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/RedriveJob' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    post:
      operationId: redrive
      tags: [queues]
      summary: "Start, stop, resume or cancel the job that hands a group its dead and parked messages again"
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/Redrive' }
      responses:
        '200':
          description: "The job"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/RedriveJob' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/topics/{topic}/tail:
    get:
      operationId: tailMessages
      tags: [messages]
      summary: "Wait for new messages in all partitions"
      description: |
        Without a cursor it begins at the topic's end.
        `header.<name>=<value>`, which this document cannot declare, asks for a header; with an empty value, for any.
      parameters:
        - $ref: '#/components/parameters/topic'
        - $ref: '#/components/parameters/onlyPartition'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/text'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/cursor'
        - $ref: '#/components/parameters/foundMax'
        - $ref: '#/components/parameters/truncate'
        - $ref: '#/components/parameters/encoding'
        - name: last
          in: query
          description: "Without a cursor, answer at once with so many of the newest"
          schema: { type: integer, format: int32, minimum: 0, maximum: 1000, default: 0 }
        - name: wait
          in: query
          description: "For the first message, up to 30s"
          schema: { type: string, default: 0s }
      responses:
        '200':
          description: "Messages, the oldest first, and always a cursor"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/FoundMessages' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/groups:
    get:
      operationId: listGroups
      tags: [groups]
      summary: List the groups that have committed something or have members
      parameters:
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/pageSize'
        - $ref: '#/components/parameters/pageToken'
        - $ref: '#/components/parameters/partOfName'
        - $ref: '#/components/parameters/order'
        - name: sort
          in: query
          description: "By name where it is missing"
          schema: { type: string, enum: [name, members, lag, lagSeconds, consumedPerSecond, leased, delayed, parked, dead] }
        - name: topic
          in: query
          description: "Only groups that read this topic, with their figures of it alone"
          schema: { type: string }
        - name: state
          in: query
          description: "Only groups in this state"
          schema: { $ref: '#/components/schemas/GroupState' }
        - name: ackMode
          in: query
          description: "Only groups of this kind"
          schema: { type: string, enum: [LOG, QUEUE] }
        - name: minLag
          in: query
          description: "Only groups with at least this lag"
          schema: { type: integer, format: int64, minimum: 0, default: 0 }
        - name: minDead
          in: query
          description: "Only groups with at least so many dead messages"
          schema: { type: integer, format: int64, minimum: 0, default: 0 }
      responses:
        '200':
          description: One page
          content:
            application/json:
              schema: { $ref: '#/components/schemas/GroupList' }
        '400': { $ref: '#/components/responses/Invalid' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/groups/{group}:
    get:
      operationId: describeGroup
      tags: [groups]
      summary: "Describe a group: members, partitions, committed offsets, lag"
      parameters:
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: The group
          content:
            application/json:
              schema: { $ref: '#/components/schemas/GroupDetails' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    patch:
      operationId: alterGroup
      tags: [groups]
      summary: "Change a group's settings, or create it; what is left out stays"
      parameters:
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/GroupConfig' }
      responses:
        '200':
          description: "Its settings now"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/GroupConfig' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
    put:
      operationId: putGroup
      tags: [groups]
      summary: "The same as PATCH"
      parameters:
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/GroupConfig' }
      responses:
        '200':
          description: "Its settings now"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/GroupConfig' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
    delete:
      operationId: deleteGroup
      tags: [groups]
      summary: Forget all that a group has committed
      parameters:
        - $ref: '#/components/parameters/group'
      responses:
        '204':
          description: It is forgotten
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/groups/{group}/offsets:
    get:
      operationId: fetchOffsets
      tags: [groups]
      summary: What a group has committed in a topic
      parameters:
        - $ref: '#/components/parameters/group'
        - name: topic
          in: query
          required: true
          description: Which topic
          schema: { type: string }
      responses:
        '200':
          description: One entry for each partition
          content:
            application/json:
              schema: { $ref: '#/components/schemas/GroupOffsets' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    put:
      operationId: commitOffset
      tags: [groups]
      summary: Commit the next offset that a group will read in a partition
      parameters:
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/CommitOffset' }
      responses:
        '200':
          description: What is committed now
          content:
            application/json:
              schema: { $ref: '#/components/schemas/CommittedOffset' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '416': { $ref: '#/components/responses/OutOfRange' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/groups/{group}/seek:
    post:
      operationId: seek
      tags: [groups]
      summary: "Move a group to other offsets of a topic or of all its topics, forward or back"
      parameters:
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/SeekGroup' }
      responses:
        '200':
          description: "What was done, or would be"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/SoughtGroup' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '416': { $ref: '#/components/responses/OutOfRange' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/dead-letters:
    get:
      operationId: listDeadLetterQueues
      tags: [queues]
      summary: "List the queues that have dead or parked messages"
      parameters:
        - $ref: '#/components/parameters/pageSize'
        - $ref: '#/components/parameters/pageToken'
        - name: topic
          in: query
          description: "Only those of this topic"
          schema: { type: string }
        - name: group
          in: query
          description: "Only those of this group"
          schema: { type: string }
      responses:
        '200':
          description: "One page, those with the most first"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/DeadLetterQueueList' }
        '400': { $ref: '#/components/responses/Invalid' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/overview:
    get:
      operationId: overview
      tags: [overview]
      summary: "Tell whether all is well, and what needs attention"
      parameters:
        - name: history
          in: query
          description: "With the rates of the last hour"
          schema: { type: boolean, default: false }
      responses:
        '200':
          description: "Of all that the caller may see"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Overview' }
        '400': { $ref: '#/components/responses/Invalid' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/history:
    get:
      operationId: history
      tags: [overview]
      summary: "Tell the figures of the last hour"
      parameters:
        - name: topic
          in: query
          description: "Of this topic, rather than of all"
          schema: { type: string }
        - name: group
          in: query
          description: "Of this group instead"
          schema: { type: string }
      responses:
        '200':
          description: "Columns of equal length, the oldest value first"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/History' }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/events:
    get:
      operationId: events
      tags: [overview]
      summary: "Send the overview every 2 s"
      parameters:
        - name: count
          in: query
          description: "End after so many events"
          schema: { type: integer, format: int64, minimum: 1 }
      responses:
        '200':
          description: "Events named overview; one named problem ends the stream"
          content:
            text/event-stream:
              schema: { type: string }
        '400': { $ref: '#/components/responses/Invalid' }
        '429': { $ref: '#/components/responses/Busy' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/endpoints:
    get:
      operationId: endpoints
      tags: [node]
      summary: "Tell where this node serves gRPC"
      responses:
        '200':
          description: "Its address"
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Endpoints' }
        '401': { $ref: '#/components/responses/SignIn' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/node:
    get:
      operationId: describeNode
      tags: [node]
      summary: Which node this is and how it is doing
      responses:
        '200':
          description: The node
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Node' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/health:
    get:
      operationId: health
      tags: [node]
      summary: "Whether messages are taken and delivered, and what is wrong"
      responses:
        '200':
          description: They are
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Health' }
        '503':
          description: They are not
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Health' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/cluster:
    get:
      operationId: describeCluster
      tags: [cluster]
      summary: "Describe the cluster, as JSON or as a table"
      responses:
        '200':
          description: The cluster as it is then
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Cluster' }
            text/plain:
              schema: { type: string }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/cluster/upgrade:
    post:
      operationId: finishUpgrade
      tags: [cluster]
      summary: "End the upgrade to a new version: the one before can no longer take part"
      responses:
        '200':
          description: The cluster as it is then
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Cluster' }
            text/plain:
              schema: { type: string }
        '409': { $ref: '#/components/responses/Conflict' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/cluster/nodes/{nodeId}:
    delete:
      operationId: removeNode
      tags: [cluster]
      summary: "Take a node out of the cluster for good, whether it is there or lost"
      parameters:
        - $ref: '#/components/parameters/nodeId'
      responses:
        '200':
          description: The cluster as it is then
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Cluster' }
            text/plain:
              schema: { type: string }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/cluster/nodes/{nodeId}/drain:
    post:
      operationId: drainNode
      tags: [cluster]
      summary: "Have a node lead nothing, until it is resumed or started again; answers when others lead"
      parameters:
        - $ref: '#/components/parameters/nodeId'
      responses:
        '200':
          description: The cluster as it is then
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Cluster' }
            text/plain:
              schema: { type: string }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/cluster/nodes/{nodeId}/resume:
    post:
      operationId: resumeNode
      tags: [cluster]
      summary: Let a node lead again
      parameters:
        - $ref: '#/components/parameters/nodeId'
      responses:
        '200':
          description: The cluster as it is then
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Cluster' }
            text/plain:
              schema: { type: string }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/cluster/shards/{shard}/leader:
    put:
      operationId: transferLeader
      tags: [cluster]
      summary: Have a node lead a shard; answers when it does
      parameters:
        - $ref: '#/components/parameters/shard'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/NewLeader' }
      responses:
        '200':
          description: The cluster as it is then
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Cluster' }
            text/plain:
              schema: { type: string }
        '400': { $ref: '#/components/responses/Invalid' }
        '404': { $ref: '#/components/responses/NotFound' }
        '409': { $ref: '#/components/responses/Conflict' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/me:
    get:
      operationId: describeCaller
      tags: [access]
      summary: Tell who is asking and what they may do
      parameters:
        - name: topic
          in: query
          description: "Tell what is allowed with this topic, rather than with some"
          schema: { type: string }
        - name: group
          in: query
          description: "The same for a group"
          schema: { type: string }
      responses:
        '200':
          description: Name and roles
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Me' }
        '401': { $ref: '#/components/responses/SignIn' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/users:
    get:
      operationId: listUsers
      tags: [access]
      summary: List users in the order of names
      responses:
        '200':
          description: All users
          content:
            application/json:
              schema: { $ref: '#/components/schemas/UserList' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    post:
      operationId: createUser
      tags: [access]
      summary: Create a user
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/CreateUser' }
      responses:
        '201':
          description: They may sign in
          content:
            application/json:
              schema: { $ref: '#/components/schemas/UserDetails' }
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '409': { $ref: '#/components/responses/Conflict' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/users/{name}:
    patch:
      operationId: alterUser
      tags: [access]
      summary: Change a password or roles; what is left out stays
      parameters:
        - { name: name, in: path, required: true, schema: { type: string }, description: The user }
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/AlterUser' }
      responses:
        '200':
          description: The user as they are now
          content:
            application/json:
              schema: { $ref: '#/components/schemas/UserDetails' }
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '404': { $ref: '#/components/responses/NotFound' }
        '429': { $ref: '#/components/responses/Busy' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
    delete:
      operationId: deleteUser
      tags: [access]
      summary: Delete a user with their tokens and the rules about them
      parameters:
        - { name: name, in: path, required: true, schema: { type: string }, description: The user }
      responses:
        '204':
          description: They are gone
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/rules:
    get:
      operationId: listRules
      tags: [access]
      summary: List the rules that were made
      responses:
        '200':
          description: All but those of the roles from the start
          content:
            application/json:
              schema: { $ref: '#/components/schemas/RuleList' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    post:
      operationId: addRule
      tags: [access]
      summary: Add a rule; one that is there is fine
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/AddRule' }
      responses:
        '201':
          description: It is in force
          content:
            application/json:
              schema: { $ref: '#/components/schemas/RuleDetails' }
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/rules/{id}:
    delete:
      operationId: deleteRule
      tags: [access]
      summary: Delete a rule
      parameters:
        - { name: id, in: path, required: true, schema: { type: string }, description: As the list has it }
      responses:
        '204':
          description: It is gone
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/quotas:
    get:
      operationId: listQuotas
      tags: [access]
      summary: List how much users and roles may use
      responses:
        '200':
          description: All quotas
          content:
            application/json:
              schema: { $ref: '#/components/schemas/QuotaList' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    put:
      operationId: setQuota
      tags: [access]
      summary: Set how much somebody may use, in place of what was set before
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/Quota' }
      responses:
        '200':
          description: It is in force
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Quota' }
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
    delete:
      operationId: deleteQuota
      tags: [access]
      summary: Let somebody send and read as much as they like
      parameters:
        - { name: user, in: query, schema: { type: string }, description: "This or role, and not both" }
        - { name: role, in: query, schema: { type: string }, description: Each user who has it }
      responses:
        '204':
          description: It is gone
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/tokens:
    get:
      operationId: listTokens
      tags: [access]
      summary: List tokens
      responses:
        '200':
          description: An administrator sees all, everybody else their own
          content:
            application/json:
              schema: { $ref: '#/components/schemas/TokenList' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
    post:
      operationId: createToken
      tags: [access]
      summary: Make a token for a program
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/CreateToken' }
      responses:
        '201':
          description: With its secret, which nobody can tell later
          content:
            application/json:
              schema: { $ref: '#/components/schemas/CreatedToken' }
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/tokens/{id}:
    delete:
      operationId: deleteToken
      tags: [access]
      summary: Take a token back
      parameters:
        - { name: id, in: path, required: true, schema: { type: string }, description: As the list has it }
      responses:
        '204':
          description: It is good for nothing any more
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '404': { $ref: '#/components/responses/NotFound' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/OutcomeUnknown' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/why:
    get:
      operationId: explainAccess
      tags: [access]
      summary: Tell which rule lets somebody do something or keeps them from it
      parameters:
        - { name: user, in: query, schema: { type: string }, description: Who is asking where it is missing }
        - { name: operation, in: query, required: true, schema: { $ref: '#/components/schemas/Operation' }, description: What they want to do }
        - { name: resource, in: query, required: true, schema: { type: string }, description: "Such as topic:orders, group:billing or cluster" }
      responses:
        '200':
          description: The decision
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Explanation' }
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        '503': { $ref: '#/components/responses/Unavailable' }
        default: { $ref: '#/components/responses/Problem' }
  /api/v1/access/audit:
    get:
      operationId: listAuditEvents
      tags: [access]
      summary: List the last changes, refusals and failed sign-ins in this node's audit
      parameters:
        - { name: limit, in: query, schema: { type: integer, format: int32, minimum: 0, maximum: 1000, default: 0 }, description: How many at most; 0 for 100 }
        - name: outcome
          in: query
          description: "Only these, among the last 10,000 events"
          schema: { type: string, enum: [done, refused, failed] }
      responses:
        '200':
          description: The events, the oldest first
          content:
            application/json:
              schema: { $ref: '#/components/schemas/AuditEventList' }
        '400': { $ref: '#/components/responses/Invalid' }
        '401': { $ref: '#/components/responses/SignIn' }
        '403': { $ref: '#/components/responses/Denied' }
        default: { $ref: '#/components/responses/Problem' }
  /metrics:
    get:
      operationId: metrics
      tags: [metrics]
      summary: "All metrics, as OpenMetrics where Accept prefers it, else as Prometheus text"
      responses:
        '200':
          description: The metrics
          content:
            text/plain:
              schema: { type: string }
            application/openmetrics-text:
              schema: { type: string }
        default: { $ref: '#/components/responses/Problem' }
  /metrics/topic/{name}:
    get:
      operationId: topicMetrics
      tags: [metrics]
      summary: The metrics of one topic
      parameters:
        - $ref: '#/components/parameters/name'
      responses:
        '200':
          description: The metrics
          content:
            application/json:
              schema: { $ref: '#/components/schemas/TopicMetrics' }
        '404': { $ref: '#/components/responses/NotFound' }
        default: { $ref: '#/components/responses/Problem' }
components:
  securitySchemes:
    password: { type: http, scheme: basic }
    token: { type: http, scheme: bearer }
  parameters:
    topic:
      name: topic
      in: path
      required: true
      description: Its name
      schema: { type: string }
    partition:
      name: partition
      in: path
      required: true
      description: "Its number, from 0 on"
      schema: { type: integer, format: int32 }
    offset:
      name: offset
      in: path
      required: true
      description: That of the message
      schema: { type: integer, format: int64 }
    group:
      name: group
      in: path
      required: true
      description: Its name
      schema: { type: string }
    nodeId:
      name: nodeId
      in: path
      required: true
      description: Its name
      schema: { type: string }
    shard:
      name: shard
      in: path
      required: true
      description: Its name
      schema: { type: string }
    name:
      name: name
      in: path
      required: true
      description: That of the topic
      schema: { type: string }
    partOfName:
      name: search
      in: query
      description: "Only names with this text, in any case"
      schema: { type: string }
    order:
      name: order
      in: query
      description: "Where it is missing, asc for names and desc for figures"
      schema: { type: string, enum: [asc, desc] }
    cause:
      name: cause
      in: query
      description: "Only those that have failed so"
      schema: { type: string, enum: [rejected, attempts_exhausted, lease_expired] }
    reason:
      name: reason
      in: query
      description: "Only those with exactly this reason; empty for those without one"
      schema: { type: string }
    onlyPartition:
      name: partition
      in: query
      description: "All where it is missing"
      schema: { type: integer, format: int32 }
    key:
      name: key
      in: query
      description: "Only messages with exactly this key"
      schema: { type: string }
    text:
      name: text
      in: query
      description: "Only messages with this text in payload, key or a header, in any case"
      schema: { type: string }
    filter:
      name: filter
      in: query
      description: "Only messages of which this selector is true"
      schema: { type: string }
    cursor:
      name: cursor
      in: query
      description: "That of the answer before"
      schema: { type: string }
    foundMax:
      name: max
      in: query
      description: "Messages at the most"
      schema: { type: integer, format: int32, minimum: 1, maximum: 1000, default: 50 }
    truncate:
      name: truncate
      in: query
      description: "Cuts the answer's payloads to so many bytes"
      schema: { type: integer, format: int32, minimum: 0, maximum: 2147483647 }
    prefix:
      name: prefix
      in: query
      description: Only names that begin with this
      schema: { type: string }
    pageSize:
      name: pageSize
      in: query
      description: "Items at the most; 0 means 1000, which is also the most"
      schema: { type: integer, format: int32, default: 0 }
    pageToken:
      name: pageToken
      in: query
      description: The nextPageToken of the page before
      schema: { type: string }
    state:
      name: state
      in: query
      description: Of the messages
      schema: { type: string, enum: [leased, delayed, blocked, parked, dead], default: dead }
    search:
      name: search
      in: query
      description: "Only those with this text in payload, key, a header or the reason"
      schema: { type: string }
    encoding:
      name: encoding
      in: query
      description: Of keys and payloads in the answer
      schema: { $ref: '#/components/schemas/Encoding' }
  responses:
    Problem:
      description: Any other error
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    Invalid:
      description: "Something in the request is wrong, and nothing was changed"
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    SignIn:
      description: Credentials are missing or wrong
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    Denied:
      description: No rule allows it, or one denies it
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    NotFound:
      description: There is no such thing
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    Conflict:
      description: It cannot be done as things are
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    TooLarge:
      description: The message or the body is beyond its limit
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    OutOfRange:
      description: No such offset
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    Busy:
      description: "Too much of something; try again later, or raise the limit that is named"
      headers:
        Retry-After: { description: In seconds, schema: { type: integer } }
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    Unavailable:
      description: "This node cannot do it at the moment, and nothing was changed"
      headers:
        Retry-After: { description: In seconds, schema: { type: integer } }
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    OutcomeUnknown:
      description: It may have been done or not
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
    DiskFull:
      description: The disk is nearly full
      headers:
        Retry-After: { description: In seconds, schema: { type: integer } }
      content:
        application/problem+json:
          schema: { $ref: '#/components/schemas/Problem' }
  schemas:
    Problem:
      type: object
      required: [type, title, status, detail, reason, metadata]
      properties:
        type: { type: string }
        title: { type: string }
        status: { type: integer, format: int32 }
        detail: { type: string, description: "What was wrong, what was expected, what to do next" }
        reason: { type: string, description: A stable name that programs may switch on }
        metadata: { type: object, additionalProperties: { type: string } }
    Encoding: { type: string, enum: [base64, utf8], default: base64 }
    Durability: { type: string, enum: [WRITTEN, FSYNCED, REPLICATED] }
    TopicSettings:
      type: object
      description: "What a topic sets for itself; what is missing follows the broker's configuration"
      additionalProperties: false
      properties:
        retention: { type: string, description: "A time span such as 7d, or forever" }
        retentionBytes: { type: integer, format: int64, minimum: 0, description: For each partition; 0 for no limit }
        messageBytesMax: { type: integer, format: int32, minimum: 1, description: "Key, payload and headers together" }
        validateCompressed: { type: boolean, description: Whether a compressed batch is restored and looked into before it is stored }
        ttl: { type: string, description: "For how long a message is delivered: a time span, or forever" }
        keepUnsettled: { type: boolean, description: "Whether retention waits for what a queue group has not settled" }
    CreateTopic:
      type: object
      required: [name]
      additionalProperties: false
      properties:
        name: { type: string }
        partitions: { type: integer, format: int32, minimum: 0, description: 1 where it is missing or 0 }
        config: { $ref: '#/components/schemas/TopicSettings' }
    AlterTopic:
      type: object
      additionalProperties: false
      properties:
        partitions: { type: integer, format: int32, minimum: 0, description: As many as there are where it is missing or 0 }
        config: { $ref: '#/components/schemas/TopicSettings' }
    TopicSummary:
      type: object
      required: [name, partitions, messages, bytes]
      properties:
        name: { type: string }
        partitions: { type: integer, format: int32 }
        messages: { type: integer, format: int64 }
        bytes: { type: integer, format: int64 }
        scheduled: { type: integer, format: int64 }
        publishedPerSecond: { type: number, format: double }
        deliveredPerSecond: { type: number, format: double }
        groups: { type: integer, format: int32, description: "That read it" }
        lag: { type: integer, format: int64, description: "Of all its groups" }
        dead: { type: integer, format: int64, description: "In all its groups" }
    TopicList:
      type: object
      required: [topics]
      properties:
        topics: { type: array, items: { $ref: '#/components/schemas/TopicSummary' } }
        nextPageToken: { type: string, description: Missing on the last page }
        total: { type: integer, format: int32, description: "On all pages" }
    TopicPartition:
      type: object
      required: [partition, startOffset, endOffset, bytes]
      properties:
        partition: { type: integer, format: int32 }
        startOffset: { type: integer, format: int64, description: The oldest that is kept }
        endOffset: { type: integer, format: int64, description: That of the next message }
        bytes: { type: integer, format: int64 }
    TopicDetails:
      type: object
      required: [name, id, config, createdAt, partitions, messages, bytes]
      properties:
        name: { type: string }
        id: { type: integer, format: int32 }
        config: { $ref: '#/components/schemas/TopicSettings' }
        createdAt: { type: string, format: date-time }
        partitions: { type: array, items: { $ref: '#/components/schemas/TopicPartition' } }
        messages: { type: integer, format: int64 }
        bytes: { type: integer, format: int64 }
        scheduled: { type: integer, format: int64, description: "Messages that are not due yet" }
        publishedPerSecond: { type: number, format: double }
        deliveredPerSecond: { type: number, format: double }
    RetiredKey:
      type: object
      required: [name, line]
      properties:
        name: { type: string }
        line: { type: integer, format: int32, description: In the file of keys as the answering node read it at its start }
    ShreddedTopic:
      type: object
      required: [topic, masterKey, destroy, complete]
      properties:
        topic: { type: string }
        masterKey: { type: string, description: The name of the master key that is in use now }
        destroy: { type: array, items: { $ref: '#/components/schemas/RetiredKey' }, description: They open older copies of the topic }
        complete: { type: boolean, description: Whether no other topic needs the keys to destroy any more }
    PublishMessage:
      type: object
      additionalProperties: false
      properties:
        encoding: { $ref: '#/components/schemas/Encoding' }
        key: { type: string, description: Messages with equal keys go to the same partition }
        payload: { type: string, description: May be missing where there is a key or a header }
        headers: { type: object, additionalProperties: { type: string } }
        partition: { type: integer, format: int32, description: "Where it is missing, the key decides, or each partition takes its turn" }
        durability: { $ref: '#/components/schemas/Durability' }
        deadLetter: { type: boolean, description: "Publish to the topic's dead letters instead" }
        delay: { type: string, description: "It joins the topic after this time span, up to 366d" }
        deliverAt: { type: string, format: date-time, description: "In the place of delay; a time that has passed means at once" }
        ttl: { type: string, description: "For how long it is delivered once it has joined the topic" }
    Acknowledged:
      type: object
      required: [topic, partition, timestamp, durability]
      properties:
        messageId: { type: string }
        topic: { type: string }
        partition: { type: integer, format: int32 }
        offset: { type: integer, format: int64 }
        timestamp: { type: string, format: date-time }
        durability: { $ref: '#/components/schemas/Durability' }
        scheduleId: { type: string, description: "Of a message that is not due yet, in the place of messageId and offset" }
    FetchedMessage:
      type: object
      required: [offset, messageId, timestamp, payload, headers]
      properties:
        offset: { type: integer, format: int64 }
        messageId: { type: string }
        timestamp: { type: string, format: date-time }
        key: { type: string }
        payload: { type: string }
        headers: { type: object, additionalProperties: { type: string } }
    MessageList:
      type: object
      required: [topic, partition, startOffset, endOffset, messages]
      properties:
        topic: { type: string }
        partition: { type: integer, format: int32 }
        startOffset: { type: integer, format: int64 }
        endOffset: { type: integer, format: int64 }
        messages: { type: array, items: { $ref: '#/components/schemas/FetchedMessage' } }
    GroupList:
      type: object
      required: [groups]
      properties:
        groups: { type: array, items: { type: string } }
        nextPageToken: { type: string }
        summaries: { type: array, items: { $ref: '#/components/schemas/GroupSummary' }, description: "In the order of groups" }
        total: { type: integer, format: int32, description: "On all pages" }
    GroupMember:
      type: object
      required: [consumerId, client, topic, joinedAt, partitions]
      properties:
        consumerId: { type: string }
        client: { type: string }
        topic: { type: string }
        joinedAt: { type: string, format: date-time }
        partitions: { type: array, items: { type: integer, format: int32 } }
    PartitionProgress:
      type: object
      required: [topic, partition, endOffset, lag]
      properties:
        topic: { type: string }
        partition: { type: integer, format: int32 }
        committedOffset: { type: integer, format: int64, description: The next one that the group will read; missing where nothing is committed }
        metadata: { type: string }
        committedAt: { type: string, format: date-time }
        endOffset: { type: integer, format: int64 }
        lag: { type: integer, format: int64 }
        consumerId: { type: string, description: The member that reads it }
        position: { type: integer, format: int64, description: The next offset that this member will be sent }
        lagSeconds: { type: number, format: double, description: "The age of the oldest message that is not committed or settled" }
        trend: { $ref: '#/components/schemas/Trend' }
    GroupDetails:
      type: object
      required: [group, members, partitions, lag, problems, ackMode]
      properties:
        group: { type: string }
        members: { type: array, items: { $ref: '#/components/schemas/GroupMember' } }
        partitions: { type: array, items: { $ref: '#/components/schemas/PartitionProgress' } }
        lag: { type: integer, format: int64 }
        problems: { type: array, description: "What keeps the group from going on, and what helps", items: { type: string } }
        ackMode: { type: string, description: "How the group reads its topics: LOG or QUEUE" }
        createdAt: { type: string, format: date-time, description: When its first member came; missing where it has nothing but offsets }
        settings: { $ref: '#/components/schemas/GroupConfig' }
        topics: { type: array, items: { $ref: '#/components/schemas/QueueTopic' }, description: "Of a queue group, one for each of its topics" }
        state: { $ref: '#/components/schemas/GroupState' }
        lagSeconds: { type: number, format: double, description: "The age of the oldest message that is not committed or settled" }
        trend: { $ref: '#/components/schemas/Trend' }
        consumedPerSecond: { type: number, format: double }
    GroupConfig:
      type: object
      additionalProperties: false
      properties:
        ackMode: { type: string, enum: [LOG, QUEUE], description: "A log group without members can become a queue group; there is no way back" }
        filter: { type: string, description: "A message selector of Jakarta Messaging; empty for all messages" }
        lease: { type: string, description: "100ms to 12h; 30s at first. This and what follows is for queue groups" }
        prefetch: { type: integer, format: int32, minimum: 1, maximum: 100000, description: "Unsettled messages that a Subscribe holds; 10 at first" }
        maxAttempts: { type: integer, format: int32, minimum: 1, maximum: 10000, description: "5 at first" }
        backoff: { type: string, description: "After the first nack without a delay, doubled after each further one; 1s at first" }
        backoffMax: { type: string, description: "5m at first" }
        afterLastAttempt: { type: string, enum: [dead_letter, park_key] }
        brakePercent: { type: integer, format: int32, minimum: 1, maximum: 100, description: "A partition pauses where more percent of its recent keys have failed for good; 80 at first" }
        topics: { type: array, nullable: true, items: { type: string }, description: "Only in a request: up to 1000 topics that the group reads from now on, beginning at their oldest messages" }
    QueueTopic:
      type: object
      required: [topic, ready, leased, delayed, blocked, parked, dead, oldestAge, acknowledged, filtered, expired, removed, stateBytes, redrive]
      properties:
        topic: { type: string }
        ready: { type: integer, format: int64 }
        leased: { type: integer, format: int64 }
        delayed: { type: integer, format: int64 }
        blocked: { type: integer, format: int64, description: "Behind an earlier message of their key" }
        parked: { type: integer, format: int64 }
        dead: { type: integer, format: int64 }
        oldestAge: { type: string, description: "Of the oldest that is neither done nor dead, such as 1500ms" }
        acknowledged: { type: integer, format: int64, description: "This and the next three count from the group's beginning" }
        filtered: { type: integer, format: int64 }
        expired: { type: integer, format: int64 }
        removed: { type: integer, format: int64, description: "Taken by retention before they were delivered" }
        stateBytes: { type: integer, format: int64, description: "Of each node's heap" }
        redrive: { $ref: '#/components/schemas/RedriveJob' }
    DeliveryState: { type: string, enum: [ready, leased, delayed, blocked, parked, dead, done, filtered, expired, skipped, removed] }
    Receive:
      type: object
      additionalProperties: false
      properties:
        max: { type: integer, format: int32, minimum: 1, maximum: 1000, description: "1 where it is missing" }
        wait: { type: string, description: "For the first message, up to 30s; 0s where it is missing" }
        lease: { type: string, description: "100ms to 12h; the group's where it is missing" }
        encoding: { $ref: '#/components/schemas/Encoding' }
        consumerId: { type: string, description: "Who holds the messages, for explanations" }
    ReceivedMessage:
      type: object
      required: [token, attempt, partition, offset, messageId, timestamp, payload, headers]
      properties:
        token: { type: string, description: "Settles the message" }
        attempt: { type: integer, format: int32, description: "1 for the first" }
        partition: { type: integer, format: int32 }
        offset: { type: integer, format: int64 }
        messageId: { type: string }
        timestamp: { type: string, format: date-time }
        key: { type: string }
        payload: { type: string }
        headers: { type: object, additionalProperties: { type: string } }
    Received:
      type: object
      required: [messages, lease]
      properties:
        messages: { type: array, items: { $ref: '#/components/schemas/ReceivedMessage' } }
        lease: { type: string, description: "For how long they are leased" }
    WorkResult:
      type: object
      required: [token, action]
      additionalProperties: false
      properties:
        token: { type: string }
        action: { type: string, enum: [ack, release, nack, reject, renew, park] }
        delay: { type: string, description: "Of nack, in the place of the backoff; of renew, in the place of the lease" }
        reason: { type: string, description: "For people; 1000 characters are kept" }
    Settle:
      type: object
      required: [results]
      additionalProperties: false
      properties:
        results: { type: array, items: { $ref: '#/components/schemas/WorkResult' }, description: "At most 1000" }
    SettleResult:
      type: object
      required: [token, ok]
      properties:
        token: { type: string }
        ok: { type: boolean, description: "With state where it is true, else with error" }
        state: { $ref: '#/components/schemas/DeliveryState' }
        error: { $ref: '#/components/schemas/Problem' }
    Settled:
      type: object
      required: [results]
      properties:
        results: { type: array, items: { $ref: '#/components/schemas/SettleResult' } }
    Place:
      type: object
      required: [offset]
      additionalProperties: false
      properties:
        partition: { type: integer, format: int32, description: "0 where it is missing" }
        offset: { type: integer, format: int64 }
    Explained:
      type: object
      required: [state, text, attempts]
      properties:
        state: { $ref: '#/components/schemas/DeliveryState' }
        text: { type: string, description: "All of it in words, with what helps" }
        attempts: { type: integer, format: int32, description: "Those that have failed" }
        consumerId: { type: string, description: "Who holds it" }
        until: { type: string, format: date-time, description: "The end of its lease or delay" }
        since: { type: string, format: date-time, description: "When it died or was parked" }
        behindOffset: { type: integer, format: int64, description: "The message of its key that it waits for" }
        cause: { type: string, description: "Why it has failed for good, such as rejected" }
        reason: { type: string, description: "What its consumer has said" }
        deadLetter: { $ref: '#/components/schemas/Place' }
    Content:
      type: object
      required: [payload, headers]
      properties:
        key: { type: string }
        payload: { type: string }
        headers: { type: object, additionalProperties: { type: string } }
    QueuedMessage:
      type: object
      required: [partition, offset, messageId, timestamp, payload, headers, explanation]
      properties:
        partition: { type: integer, format: int32 }
        offset: { type: integer, format: int64 }
        messageId: { type: string }
        timestamp: { type: string, format: date-time }
        key: { type: string }
        payload: { type: string }
        headers: { type: object, additionalProperties: { type: string } }
        explanation: { $ref: '#/components/schemas/Explained' }
        original: { $ref: '#/components/schemas/Content' }
    QueuedMessageList:
      type: object
      required: [messages]
      properties:
        messages: { type: array, items: { $ref: '#/components/schemas/QueuedMessage' } }
        nextPageToken: { type: string, description: "Missing on the last page; an empty page of a search may have one" }
    EditMessage:
      type: object
      additionalProperties: false
      properties:
        payload: { type: string, description: "Stays where it is missing" }
        headers: { type: object, additionalProperties: { type: string }, description: "In the place of those of the same names" }
        removeHeaders: { type: array, nullable: true, items: { type: string }, description: "Names of headers that go, before headers are set" }
        encoding: { $ref: '#/components/schemas/Encoding' }
    Selection:
      type: object
      required: [messages]
      additionalProperties: false
      properties:
        messages: { type: array, items: { $ref: '#/components/schemas/Place' }, description: "1 to 1000" }
    Changed:
      type: object
      required: [changed]
      properties:
        changed: { type: integer, format: int32, description: "Those in another state are left as they are" }
    Redrive:
      type: object
      additionalProperties: false
      properties:
        action: { type: string, enum: [start, stop, resume, cancel, show], description: "start where it is missing" }
        messages: { type: array, nullable: true, items: { $ref: '#/components/schemas/Place' }, description: "Of start, 1 to 1000; all that are dead or parked now where it is missing" }
        perSecond: { type: integer, format: int32, minimum: 1, maximum: 100000, description: "Of start, for all partitions together; 1000 where it is missing" }
        cause: { type: string, enum: [rejected, attempts_exhausted, lease_expired], description: "Only dead messages that have failed so" }
        reason: { type: string, description: "Only dead messages with exactly this reason; empty for those without one" }
    RedriveJob:
      type: object
      required: [state, redriven, remaining]
      properties:
        state: { type: string, enum: [none, running, stopped, cancelled, finished] }
        redriven: { type: integer, format: int64 }
        remaining: { type: integer, format: int64 }
    GroupOffsets:
      type: object
      required: [partitions]
      properties:
        partitions: { type: array, items: { $ref: '#/components/schemas/PartitionProgress' } }
    CommitOffset:
      type: object
      required: [topic, offset]
      additionalProperties: false
      properties:
        topic: { type: string }
        partition: { type: integer, format: int32, description: 0 where it is missing }
        offset: { type: integer, format: int64, description: The next one that the group will read }
        metadata: { type: string, description: A note that comes back with the offset }
    CommittedOffset:
      type: object
      required: [committedOffset]
      properties:
        committedOffset: { type: integer, format: int64 }
    SeekGroup:
      type: object
      description: "Where a group is to go on; topic or allTopics, and one of to, offset and time"
      additionalProperties: false
      properties:
        topic: { type: string }
        partition: { type: integer, format: int32, description: All where it is missing }
        to: { type: string, enum: [earliest, latest] }
        offset: { type: integer, format: int64, description: "One that is kept, or the next one to come" }
        time: { type: string, format: date-time, description: The first message that was taken then or later }
        dryRun: { type: boolean, description: Only tell what would be done }
        allTopics: { type: boolean, description: "In the place of topic, all that the group reads; with to or time" }
    SoughtPartition:
      type: object
      required: [partition, offset]
      properties:
        partition: { type: integer, format: int32 }
        offsetBefore: { type: integer, format: int64, description: Missing where nothing was committed }
        offset: { type: integer, format: int64 }
        topic: { type: string }
        endOffset: { type: integer, format: int64, description: "The offset that the next message gets" }
    SoughtGroup:
      type: object
      required: [partitions]
      properties:
        partitions: { type: array, items: { $ref: '#/components/schemas/SoughtPartition' } }
    Health:
      type: object
      required: [live, ready, problems]
      properties:
        live: { type: boolean }
        ready: { type: boolean }
        problems: { type: array, items: { type: string } }
    Recovery:
      type: object
      description: What the last start had to make up for
      required: [commands, bytes, milliseconds]
      properties:
        commands: { type: integer, format: int64 }
        bytes: { type: integer, format: int64 }
        milliseconds: { type: number, format: double }
    MemoryShare:
      type: object
      required: [name, content, heap, limitBytes, usedBytes, refusals]
      properties:
        name: { type: string }
        content: { type: string, description: What is charged to this share of the memory budget }
        heap: { type: boolean, description: False for direct memory }
        limitBytes: { type: integer, format: int64 }
        usedBytes: { type: integer, format: int64 }
        refusals: { type: integer, format: int64, description: "Since the node's start" }
    Node:
      type: object
      required: [nodeId, version, dataDirectory, recovery, checkpointAgeSeconds, replayableJournalBytes, usableDiskBytes, subscriptions, memory, health, warnings]
      properties:
        nodeId: { type: string }
        version: { type: string }
        dataDirectory: { type: string }
        recovery: { $ref: '#/components/schemas/Recovery' }
        checkpointAgeSeconds: { type: number, format: double }
        replayableJournalBytes: { type: integer, format: int64 }
        usableDiskBytes: { type: integer, format: int64 }
        subscriptions: { type: integer, format: int32 }
        memory: { type: array, items: { $ref: '#/components/schemas/MemoryShare' } }
        health: { $ref: '#/components/schemas/Health' }
        warnings: { type: array, description: "What is no problem today and may become one, such as a node that is open to strangers", items: { type: string } }
    ClusterNode:
      type: object
      required: [nodeId, present, draining, problems]
      properties:
        nodeId: { type: string }
        grpcAddress: { type: string }
        httpAddress: { type: string }
        present: { type: boolean }
        draining: { type: boolean }
        version: { type: string }
        usableDiskBytes: { type: integer, format: int64 }
        subscriptions: { type: integer, format: int32, description: Consumers that it serves }
        deliveredPerSecond: { type: integer, format: int64, description: "Messages that it sends them, lately" }
        problems: { type: array, items: { type: string } }
    Replica:
      type: object
      required: [nodeId, role]
      properties:
        nodeId: { type: string }
        role: { type: string, enum: [LEADER, FOLLOWER, OBSERVER, ABSENT] }
        lagEntries: { type: integer, format: int64 }
    Shard:
      type: object
      required: [name, term, replicas]
      properties:
        name: { type: string }
        term: { type: integer, format: int64 }
        leader: { type: string }
        replicas: { type: array, items: { $ref: '#/components/schemas/Replica' } }
    Cluster:
      type: object
      required: [featureLevel, featureLevelKnown, nodes, shards]
      properties:
        clusterId: { type: string, description: Missing where the node belongs to none }
        coordinator: { type: string }
        featureLevel: { type: integer, format: int32, description: What all nodes keep to }
        featureLevelKnown: { type: integer, format: int32, description: Greater than that until an upgrade has ended }
        nodes: { type: array, items: { $ref: '#/components/schemas/ClusterNode' } }
        shards: { type: array, items: { $ref: '#/components/schemas/Shard' } }
    NewLeader:
      type: object
      required: [nodeId]
      additionalProperties: false
      properties:
        nodeId: { type: string }
    Operation: { type: string, enum: [publish, consume, describe, create, alter, delete, seek, administer] }
    Me:
      type: object
      required: [roles]
      properties:
        name: { type: string, description: Missing for somebody who has not signed in }
        roles: { type: array, items: { type: string } }
        signIn: { type: string, enum: ['off', optional, required] }
        may: { $ref: '#/components/schemas/Rights' }
    CreateUser:
      type: object
      required: [name]
      additionalProperties: false
      properties:
        name: { type: string }
        password: { type: string, format: password, description: Missing for one who comes with a certificate or a token alone }
        roles: { type: array, items: { type: string } }
    AlterUser:
      type: object
      additionalProperties: false
      properties:
        password: { type: string, format: password }
        roles: { type: array, items: { type: string } }
    UserDetails:
      type: object
      required: [name, roles, hasPassword]
      properties:
        name: { type: string }
        roles: { type: array, items: { type: string } }
        hasPassword: { type: boolean }
    UserList:
      type: object
      required: [users]
      properties:
        users: { type: array, items: { $ref: '#/components/schemas/UserDetails' } }
    AddRule:
      type: object
      required: [operations, resource]
      additionalProperties: false
      properties:
        effect: { type: string, enum: [allow, deny], default: allow }
        user: { type: string, description: "This or role, and not both" }
        role: { type: string }
        operations: { type: array, description: "all, or some of those of the resource", items: { type: string } }
        resource: { type: string, description: "topic:NAME, group:NAME or cluster; a NAME may end with a star, and %u in it is the user's own" }
    RuleDetails:
      type: object
      required: [id, effect, operations, resource, rule]
      properties:
        id: { type: string }
        effect: { type: string, enum: [allow, deny] }
        user: { type: string }
        role: { type: string }
        operations: { type: array, items: { $ref: '#/components/schemas/Operation' } }
        resource: { type: string }
        rule: { type: string, description: As people read it }
    RuleList:
      type: object
      required: [rules]
      properties:
        rules: { type: array, items: { $ref: '#/components/schemas/RuleDetails' } }
    Quota:
      type: object
      description: "A user's own, or else the most generous of their roles'. What is missing has no bound"
      additionalProperties: false
      properties:
        user: { type: string, description: "This or role, and not both" }
        role: { type: string, description: Each user who has it }
        publishBytes: { type: integer, format: int64, minimum: 1024, description: Each second at each node }
        consumeBytes: { type: integer, format: int64, minimum: 1024, description: Each second at each node }
        publishMessages: { type: integer, format: int64, minimum: 1, description: Each second at each node }
        consumeMessages: { type: integer, format: int64, minimum: 1, description: Each second at each node }
        connections: { type: integer, format: int64, minimum: 1, description: Open gRPC connections to each node }
        topics: { type: integer, format: int64, minimum: 0, description: Topics that the user has created and that still exist }
    QuotaList:
      type: object
      required: [quotas]
      properties:
        quotas: { type: array, items: { $ref: '#/components/schemas/Quota' } }
    CreateToken:
      type: object
      required: [label]
      additionalProperties: false
      properties:
        label: { type: string }
        owner: { type: string, description: Who is asking where it is missing }
        expiresIn: { type: string, example: 90d, description: Without an end where it is missing }
        limits: { type: array, description: "What it is good for, such as publish topic:orders; all that its owner may do where it is missing", items: { type: string } }
    TokenDetails:
      type: object
      required: [id, owner, label, createdAt, limits]
      properties:
        id: { type: string }
        owner: { type: string }
        label: { type: string }
        createdAt: { type: string, format: date-time }
        expiresAt: { type: string, format: date-time }
        limits: { type: array, items: { type: string } }
    TokenList:
      type: object
      required: [tokens]
      properties:
        tokens: { type: array, items: { $ref: '#/components/schemas/TokenDetails' } }
    CreatedToken:
      type: object
      required: [secret, token]
      properties:
        secret: { type: string, description: To be sent as a bearer token; shown this once }
        token: { $ref: '#/components/schemas/TokenDetails' }
    Explanation:
      type: object
      required: [allowed]
      properties:
        allowed: { type: boolean }
        rule: { type: string, description: That decides; missing where none is about it }
    AuditEvent:
      type: object
      required: [time, user, address, action, object, outcome, detail]
      properties:
        time: { type: string, format: date-time }
        user: { type: string, description: Empty for somebody who has not signed in }
        address: { type: string }
        action: { type: string }
        object: { type: string }
        outcome: { type: string, enum: [done, refused, failed] }
        detail: { type: string }
    AuditEventList:
      type: object
      required: [events]
      properties:
        events: { type: array, items: { $ref: '#/components/schemas/AuditEvent' } }
    TopicMetrics:
      type: object
      required: [topic, messages, bytes, publishedMessages, publishedBytes, publishedPerSecond, deliveredMessages, deliveredBytes, deliveredPerSecond, partitions]
      properties:
        topic: { type: string }
        messages: { type: integer, format: int64 }
        bytes: { type: integer, format: int64 }
        publishedMessages: { type: integer, format: int64 }
        publishedBytes: { type: integer, format: int64 }
        publishedPerSecond: { type: number, format: double }
        deliveredMessages: { type: integer, format: int64 }
        deliveredBytes: { type: integer, format: int64 }
        deliveredPerSecond: { type: number, format: double }
        partitions: { type: array, items: { $ref: '#/components/schemas/TopicPartition' } }
    GroupState: { type: string, enum: [stuck, active, waiting, idle] }
    Trend: { type: string, enum: [rising, steady, falling], description: Of the lag in messages over the last minute }
    GroupSummary:
      type: object
      required: [name, ackMode, state, members, topics, lag, lagSeconds, trend, consumedPerSecond, leased, delayed, parked, dead]
      properties:
        name: { type: string }
        ackMode: { type: string, enum: [LOG, QUEUE] }
        state: { $ref: '#/components/schemas/GroupState' }
        members: { type: integer, format: int64 }
        topics: { type: array, items: { type: string } }
        lag: { type: integer, format: int64 }
        lagSeconds: { type: number, format: double, description: "The age of the oldest message that is not committed or settled" }
        trend: { $ref: '#/components/schemas/Trend' }
        consumedPerSecond: { type: number, format: double }
        leased: { type: integer, format: int64 }
        delayed: { type: integer, format: int64 }
        parked: { type: integer, format: int64 }
        dead: { type: integer, format: int64 }
    Rights:
      type: object
      required: [cluster, topic, group]
      properties:
        cluster: { type: array, items: { $ref: '#/components/schemas/Operation' } }
        topic: { type: array, items: { $ref: '#/components/schemas/Operation' }, description: "With the topic that was named, or else with some" }
        group: { type: array, items: { $ref: '#/components/schemas/Operation' }, description: "With the group that was named, or else with some" }
    Endpoints:
      type: object
      required: [nodeId, version, grpcTls]
      properties:
        nodeId: { type: string }
        version: { type: string }
        grpc: { type: string, description: "Host and port; missing while the node starts" }
        grpcTls: { type: boolean }
    FoundMessage:
      type: object
      required: [partition, offset, messageId, timestamp, payload, headers, payloadBytes, truncated]
      properties:
        partition: { type: integer, format: int32 }
        offset: { type: integer, format: int64 }
        messageId: { type: string }
        timestamp: { type: string, format: date-time }
        key: { type: string }
        payload: { type: string }
        headers: { type: object, additionalProperties: { type: string } }
        payloadBytes: { type: integer, format: int32, description: "Of the whole payload" }
        truncated: { type: boolean }
    FoundMessages:
      type: object
      required: [messages, scanned, remaining]
      properties:
        messages: { type: array, items: { $ref: '#/components/schemas/FoundMessage' } }
        scanned: { type: integer, format: int64, description: "Messages that this request has looked at" }
        remaining: { type: integer, format: int64, description: "Messages that have yet to be looked at" }
        unsearched: { type: integer, format: int64, description: "Of a tail that was cut short before it had found last messages: the older ones that it has not looked at. A search does" }
        cursor: { type: string, description: "Missing at the end of a search" }
    FailureReason:
      type: object
      required: [reason, count, firstAt, lastAt]
      properties:
        cause: { type: string, enum: [rejected, attempts_exhausted, lease_expired], description: "Missing where the consumer has parked them" }
        reason: { type: string }
        count: { type: integer, format: int64 }
        firstAt: { type: string, format: date-time }
        lastAt: { type: string, format: date-time }
    FailureReasonList:
      type: object
      required: [reasons, total, other]
      properties:
        reasons: { type: array, items: { $ref: '#/components/schemas/FailureReason' } }
        total: { type: integer, format: int64 }
        other: { type: integer, format: int64, description: "Messages that are in no row" }
    Discard:
      type: object
      additionalProperties: false
      properties:
        state: { type: string, enum: [dead, parked], description: "dead where it is missing; a message in another state is never given up" }
        messages: { type: array, nullable: true, items: { $ref: '#/components/schemas/Place' }, description: "Only among these, 1 to 1000" }
        cause: { type: string, enum: [rejected, attempts_exhausted, lease_expired], description: "Only messages that have failed so" }
        reason: { type: string, description: "Only messages with exactly this reason; empty for those without one" }
        expected: { type: integer, format: int32, minimum: 0, description: "How many must match, or nothing is done" }
        dryRun: { type: boolean, description: "Only count them" }
    DeadLetterQueue:
      type: object
      required: [topic, group, dead, parked, redrive]
      properties:
        topic: { type: string }
        group: { type: string }
        dead: { type: integer, format: int64 }
        parked: { type: integer, format: int64 }
        redrive: { $ref: '#/components/schemas/RedriveJob' }
    DeadLetterQueueList:
      type: object
      required: [queues, total]
      properties:
        queues: { type: array, items: { $ref: '#/components/schemas/DeadLetterQueue' } }
        total: { type: integer, format: int32, description: "On all pages" }
        nextPageToken: { type: string }
    Overview:
      type: object
      required: [time, nodeId, version, health, totals, attention, attentionTotal, nodes, busiestTopics, slowestGroups]
      properties:
        time: { type: string, format: date-time, description: "Of the figures" }
        nodeId: { type: string }
        version: { type: string }
        health: { $ref: '#/components/schemas/OverallHealth' }
        totals: { $ref: '#/components/schemas/Totals' }
        attention: { type: array, items: { $ref: '#/components/schemas/AttentionItem' }, description: "The worst 20" }
        attentionTotal: { type: integer, format: int32 }
        nodes: { type: array, items: { $ref: '#/components/schemas/NodeSummary' }, description: "Empty without the right to describe the cluster" }
        busiestTopics: { type: array, items: { $ref: '#/components/schemas/TopicSummary' } }
        slowestGroups: { type: array, items: { $ref: '#/components/schemas/GroupSummary' } }
        history: { $ref: '#/components/schemas/History' }
    OverallHealth:
      type: object
      required: [state, text]
      properties:
        state: { type: string, enum: [ok, warning, critical] }
        text: { type: string }
    Totals:
      type: object
      required: [topics, partitions, messages, bytes, scheduled, groups, members, lag, delayed, parked, dead, publishedPerSecond, deliveredPerSecond]
      properties:
        topics: { type: integer, format: int32 }
        partitions: { type: integer, format: int64 }
        messages: { type: integer, format: int64 }
        bytes: { type: integer, format: int64 }
        scheduled: { type: integer, format: int64 }
        groups: { type: integer, format: int32 }
        members: { type: integer, format: int64 }
        lag: { type: integer, format: int64 }
        delayed: { type: integer, format: int64 }
        parked: { type: integer, format: int64 }
        dead: { type: integer, format: int64 }
        publishedPerSecond: { type: number, format: double }
        deliveredPerSecond: { type: number, format: double }
    AttentionItem:
      type: object
      required: [severity, kind, text]
      properties:
        severity: { type: string, enum: [critical, warning, info] }
        kind: { type: string, enum: [no_leader, node_silent, node_problem, group_problem, dead_letters, lag] }
        text: { type: string }
        node: { type: string }
        topic: { type: string }
        group: { type: string }
    NodeSummary:
      type: object
      required: [nodeId, silent]
      properties:
        nodeId: { type: string }
        silent: { type: boolean }
        usableDiskBytes: { type: integer, format: int64 }
    History:
      type: object
      required: [since, stepSeconds, times]
      properties:
        since: { type: string, format: date-time, description: "The node's start" }
        stepSeconds: { type: integer, format: int64 }
        times: { type: array, items: { type: integer, format: int64 }, description: "Seconds since 1970" }
        publishedPerSecond: { type: array, items: { type: number, format: double }, description: "Of topics" }
        deliveredPerSecond: { type: array, items: { type: number, format: double }, description: "Of topics" }
        lag: { type: array, items: { type: number, format: double }, description: "Of a group" }
        lagSeconds: { type: array, items: { type: number, format: double }, description: "Of a group" }
        consumedPerSecond: { type: array, items: { type: number, format: double }, description: "Of a group" }
