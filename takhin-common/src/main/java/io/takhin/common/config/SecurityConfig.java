package io.takhin.common.config;

import io.takhin.common.json.Doc;
import java.time.Duration;

/** Section {@code security}. */
@Doc("TLS between the nodes of a cluster.")
public record SecurityConfig(
        @Setting("")
        @Doc("Key of a new cluster, a file of takhin security new-cluster, the same on each initial voter. Used"
                + " only for a new data directory; not needed after the first election.")
        String clusterKeyFile,

        @Setting("")
        @Doc("Token of a node that joins a cluster, a file of takhin security join-token. Used only for a new data"
                + " directory.")
        String joinFile,

        @Setting("false") @Doc("Whether a new cluster may start without TLS between nodes on different machines.")
        boolean insecure,

        @Setting("")
        @Doc("PEM file with this node's certificate and its chain, for connections between nodes, instead of the"
                + " certificates that the cluster issues. Among its alternative names is the URI takhin://NAME/ID: a"
                + " name that is the same for all nodes of the cluster, and the node's id. Read again when it changes.")
        String tlsCertificateFile,

        @Setting("")
        @Doc("PEM file with its private key: PKCS #8 without a password, readable only by its owner (chmod 600).")
        String tlsKeyFile,

        @Setting("") @Doc("PEM file with the CAs that sign the certificates of the cluster's nodes.")
        String tlsCaFile,

        @Setting(value = "90d", min = "15s", max = "3650d")
        @Doc("Validity of the certificates that the cluster issues to its nodes. They are renewed after two thirds of"
                + " it.")
        Duration certificateValidity) {}
