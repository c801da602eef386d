// Package kerberos logs in with Kerberos as Java's Krb5LoginModule does, by a keytab or a ticket
// cache, and accepts such logins: both sides of the SASL mechanism GSSAPI (RFC 4752), without a
// security layer.
//
// gokrb5 encodes, encrypts and talks to the KDC. This package keeps the tickets, because gokrb5 reads
// a ticket cache only once and does not renew what it finds there.
//
// It doesn't know JAAS, Kafka's requests or ZooKeeper's. No error contains a key.
package kerberos
