package io.takhin.common.reference;

/** The text of the references that is not generated from types. */
final class Intro {

    static final String ADMIN_API = """
        # The admin API

        Generated from the types in `io.takhin.common.admin`; to regenerate it: `mvn -pl takhin-common -am test -Dtest=ReferencesTest -Dtakhin.references=write`

        JSON over HTTP/1.1, on `admin.listen` (default `127.0.0.1:7070`). Every method expects its request as the body of a `POST`
        and returns the reply with status 200, or an [error](#errors) with another status. Read-only methods also answer `GET`.

        ```
        curl http://127.0.0.1:7070/v1/health
        curl -d '{"name":"orders","partitions":3}' http://127.0.0.1:7070/v1/topic.create
        ```

        - `GET /v1` lists the methods.
        - `Takhin-Timeout-Ms: 5000` is the caller's timeout (default: 30 s). Just before it expires the server answers `deadline`, and
          `applied` says whether anything was changed: `no`, `yes` or `unknown`.
        - A client that closes its side of the connection abandons its change. The node does not begin the change, and makes no further attempt at
          a change of topics or security that still waits for a leader or a restore point.
        - Unknown members in a request are refused; new members may appear in replies at any time.
        - Lists, objects, numbers and booleans can be omitted from a request; they are then empty, 0 or false.
        - Requests need no authentication until permissions are enforced. From then on, requests over TCP need a token: `Authorization: Bearer TOKEN`.
        - `GET /` is a page for browsers, which uses the same methods. From browsers, only its requests are accepted, and only those that read;
          host names that are not in `admin.hosts` are refused.
        - `POST /v1/nodes/ID/METHOD` has the same reply from another node: the answering node forwards requests of read-only methods.
        - `GET /metrics` returns the data of the method [metrics](#metrics) in Prometheus text format, for the 1000 busiest topics.
        - Limits: 1 MiB of JSON per request, 32 KiB and 100 fields per head, 10 s for a head, 30 s for a body, 60 s idle.
        """;

    static final String STREAMS = """

        ## Streams

        The request and response of produce, and the response of consume, consist of frames (`application/vnd.takhin.frames`), all numbers big-endian:

        ```
         0        1                 5
        +--------+-----------------+----------------------------------+
        | type=1 | length (4)      | JSON, UTF-8                      |   a message
        +--------+-----------------+----------------+-----------------+
        | type=2 | length (4)      | ticket (8)     | partition (4)   |   whole record batches of Kafka's
        +--------+-----------------+----------------+-----------------+   format 2; length counts ticket,
        | batches (length - 12)                                       |   partition and batches
        +-------------------------------------------------------------+
        ```

        Produce is full duplex: frames are sent as a chunked request while acknowledgements arrive as a chunked response. Each frame of
        batches is acknowledged once, in the order in which the outcomes become known. After the end of the request the server closes
        the stream once every frame is acknowledged. If the connection is lost, the outcome of unacknowledged frames is unknown; on a new
        stream with the same `producerId` they can be sent again without duplicates (KIP-98).

        In a consume stream `partition` of a frame is an index into `ranges`. The first batch of a range may start before the range
        and the last one end after it: the client drops records outside.

        The server sends a message at least every five seconds on every stream; after twenty seconds without one it is unreachable.
        """;

    static final String CONFIGURATION = """
        # Configuration

        Generated from `io.takhin.common.config`; to regenerate it: `mvn -pl takhin-common -am test -Dtest=ReferencesTest -Dtakhin.references=write`

        `takhin serve --config FILE` reads YAML. All keys are optional; some defaults differ with `--dev`. Environment variables
        override the file, and flags override both. All problems are reported at once, including unknown
        keys. Durations are integers with `ms`, `s`, `m`, `h` or `d`, sizes with `B`, `KiB`, `MiB`, `GiB` or `TiB`. In variables,
        list items are separated by commas, and a mapping is `NAME=VALUE,NAME=VALUE`. The JSON schema for editors is [takhin.schema.json](../takhin.schema.json).
        """;

    private Intro() {}
}
