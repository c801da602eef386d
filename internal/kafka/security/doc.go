// Package security decides who may connect and who may do what, by Kafka's own
// settings. It has three parts:
//
//   - Settings (security.protocol, ssl.*, sasl.*, zookeeper.ssl.*) and JAAS files become TLS
//     configurations and credentials, for brokers and for ZooKeeper.
//   - TLS and SASL, before the first request: a Channel is how kstate reaches a
//     listener of a broker, a Listener how it takes connections on one of its own.
//   - Rules are Kafka's access control lists, from a file or from ZooKeeper, and give
//     the verdict on a request.
//
// GSSAPI, PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512 are supported, and for ZooKeeper GSSAPI and
// DIGEST-MD5. Others are refused by name when the settings are read, never when a connection
// fails. Settings that it doesn't know are ignored, as in Kafka.
//
// It doesn't know the controller, and no request but those of SASL. The caller says where SCRAM
// credentials are kept, and which operation a request needs.
//
// Duties of the caller:
//   - A ScramLookup is called on connections' goroutines. It may take its time.
//   - Settings and credentials are secrets. String hides them, ScramCredential.Encode doesn't.
package security
