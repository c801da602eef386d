// Package text prepares text for people to read. It escapes control characters ([Printable],
// [JSONWriter]), shortens long values and lists, and words counts and sizes. It knows nothing about
// Kafka.
package text
