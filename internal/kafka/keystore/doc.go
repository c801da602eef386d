// Package keystore reads certificates and keys from the stores that Kafka and ZooKeeper read: JKS,
// PKCS12 and PEM. The content tells the kind, as Java too reads a store whose type is set wrongly.
//
// It doesn't know Kafka's settings. An error continues a sentence about the store, says how to get
// around what is not supported, and never has a key or a password.
package keystore
