// Package security implements authentication and authorization based on Kafka's security configs.
// It has three parts:
//
//   - Settings (security.protocol, ssl.*, sasl.*, zookeeper.ssl.*) and JAAS files are converted to
//     TLS configurations and credentials for brokers and ZooKeeper.
//   - A Channel secures kstate's connections to a broker with TLS and SASL before the first
//     request. A Listener does the same for connections that kstate accepts.
//   - Rules holds Kafka ACLs, read from a file or from ZooKeeper, and decides whether a request is allowed.
//
// The supported SASL mechanisms are GSSAPI, PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512 for Kafka, and
// GSSAPI and DIGEST-MD5 for ZooKeeper. Any other mechanism is reported by name when the settings
// are read, rather than as a connection failure later. As in Kafka, unknown settings are ignored.
//
// The package doesn't depend on the controller and handles only SASL requests. The caller supplies
// the lookup for SCRAM credentials and determines which operation a request needs.
//
// Callers should note the following:
//   - A ScramLookup is called from each connection's goroutine and may block.
//   - Settings and credentials are secret. Their String methods hide them, but
//     ScramCredential.Encode doesn't.
package security
