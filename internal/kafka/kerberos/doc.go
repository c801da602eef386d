// Package kerberos implements both sides of the GSSAPI SASL mechanism (RFC 4752), without a
// security layer. Like Java's Krb5LoginModule, it logs in with a keytab or a ticket cache.
//
// A Login describes the credentials. A Client uses them to obtain tickets and start an Initiator for each
// connection, and an Acceptor handles the server side. A ShortNamer maps principals to user names.
//
// The gokrb5 library provides the message encoding and encryption. This package manages the tickets
// itself, because gokrb5 reads a ticket cache only once and doesn't renew the tickets in it.
//
// The package doesn't depend on JAAS or on the Kafka and ZooKeeper protocols. Its errors never contain keys.
package kerberos
