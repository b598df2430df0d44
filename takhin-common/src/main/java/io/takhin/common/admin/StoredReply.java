package io.takhin.common.admin;

/**
 * A reply that a command stores. Unlike other replies it is refused if it has unknown members, because what is stored
 * would silently lack them. So a later release omits a new member of such a reply while it has no content.
 */
public interface StoredReply {}
