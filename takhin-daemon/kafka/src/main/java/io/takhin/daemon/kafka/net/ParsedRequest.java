package io.takhin.daemon.kafka.net;

import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;

/**
 * A parsed frame.
 *
 * @param context the request header and the connection
 * @param request the request body
 * @param fields number of fields, from which the memory of the request's objects is estimated
 * @param holdsFrame whether the body refers to the frame's buffer
 */
record ParsedRequest(RequestContext context, AbstractRequest request, int fields, boolean holdsFrame) {}
