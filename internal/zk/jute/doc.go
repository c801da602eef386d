// Package jute decodes Jute, the binary encoding that ZooKeeper uses on the wire and in its data
// files. Because encoded lengths are untrusted, a Decoder allocates memory only in proportion to
// the input that it has actually received.
//
// The caller must check Decoder.Err before using any decoded value.
package jute
