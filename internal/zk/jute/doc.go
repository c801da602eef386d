// Package jute decodes ZooKeeper's binary encoding, which it uses on the wire and in its files.
// Lengths come from outside, so a Decoder never allocates more than the bytes that it gets can fill.
//
// The caller must check Err before it uses any value.
package jute
