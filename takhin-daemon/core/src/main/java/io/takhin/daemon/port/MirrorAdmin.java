package io.takhin.daemon.port;

import io.takhin.common.admin.mirror.MirrorAlter;
import io.takhin.common.admin.mirror.MirrorCheck;
import io.takhin.common.admin.mirror.MirrorCreate;
import io.takhin.common.admin.mirror.MirrorDelete;
import io.takhin.common.admin.mirror.MirrorPromote;
import io.takhin.common.admin.mirror.MirrorReply;
import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.common.admin.mirror.MirrorSync;
import io.takhin.common.admin.mirror.MirrorVerify;
import java.time.Duration;

/**
 * Operator requests for mirrors, on any node. Thread-safe. Methods block for at most about the timeout, and throw
 * {@link io.takhin.common.error.TakhinException} for every error that is reported to the client.
 */
public interface MirrorAdmin {

    /** Shows what a mirror would copy from a source, and what not. */
    MirrorCheck.Reply check(MirrorCheck.Request request, Duration timeout);

    /** Creates a mirror, which copies topics of another cluster with their offsets. */
    MirrorReply create(MirrorCreate.Request request, Duration timeout);

    /** Shows mirrors with the state and lag of their topics. */
    MirrorStatus.Reply status(MirrorStatus.Request request, Duration timeout);

    /** Pauses or resumes a mirror, or changes its settings. */
    MirrorReply alter(MirrorAlter.Request request, Duration timeout);

    /** Updates a mirror's topics, configs and committed offsets now. */
    MirrorSync.Reply sync(MirrorSync.Request request, Duration timeout);

    /** Compares a mirrored partition with its source, record by record, for a few seconds. */
    MirrorVerify.Reply verify(MirrorVerify.Request request, Duration timeout);

    /** Ends the mirroring of topics, which then accept writes. */
    MirrorPromote.Reply promote(MirrorPromote.Request request, Duration timeout);

    /** Deletes a mirror. */
    MirrorReply delete(MirrorDelete.Request request, Duration timeout);
}
