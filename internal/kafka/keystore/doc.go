// Package keystore reads certificates and private keys from the store formats that Kafka and
// ZooKeeper use: JKS, PKCS12 and PEM. Trusted reads a trust store, and Identities reads a key
// store. The format is detected from the content, since Java also accepts a store whose configured
// type is wrong.
//
// The package doesn't depend on Kafka's configs. Its errors are worded to follow a phrase that names the
// store. They suggest a workaround for anything unsupported and never contain a key or password.
package keystore
