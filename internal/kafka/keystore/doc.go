// Package keystore reads certificates and private keys from the store formats that Kafka and
// ZooKeeper use: JKS, PKCS12 and PEM. Trusted reads a trust store, and Identities reads a key
// store. The format is detected from the content, since Java also accepts a store whose configured
// type is wrong.
//
// The package doesn't depend on Kafka's configs, so callers should prefix its errors with the store's name.
// Errors never contain a key or password, and they suggest a workaround for anything unsupported.
package keystore
