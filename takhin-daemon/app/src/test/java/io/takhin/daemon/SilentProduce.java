package io.takhin.daemon;

import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.error.AdminError;

/** Ignores the messages of a produce stream. */
public final class SilentProduce implements ProduceStream.Listener {
    @Override
    public void acked(ProduceMessage.Acked ack) {}

    @Override
    public void failed(long ticket, AdminError error) {}

    @Override
    public void lost(AdminError error) {}
}
