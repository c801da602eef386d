// Package userfile is the one way in for every file that a user gives. It goes by content, not by
// name, and streams, also from a pipe. It undoes
//   - packing: gzip, bzip2, zstd, snappy-java, zip and tar, also within each other;
//   - encodings: UTF-8, UTF-16, UTF-32 and ISO 8859-1, with or without a byte order mark;
//   - line ends of any system, and the colour codes of terminals.
//
// A Source is a path or a stream. What to call depends on what the file is:
//
//	one text (tree, paste, plan, settings)  Parse, or ReadFile for a small one by its path
//	one small binary file (a keystore)      ReadBytes
//	any number of files (logs)              Walk, and File.Lines
//	read at any place, or more than once    File.Keep, and Source.Unpack
//
// Decode JSON with NewJSONDecoder, which bounds the memory that one value takes. Package limit has
// all bounds; past one, the error is a *limit.Error.
//
// The reading of a large file shows on a progress board, if its Source is Counted.
//
// No name in an archive ever becomes a path. What must be on disk goes into a TempFile, which is in
// a folder of its own and has no name once it is open.
//
// It is also the way out: Replace writes a whole file, and OpenLog adds lines to one.
//
// Duties of the caller: put the file's name before an error, and tell the user of each File that is
// not used. No error repeats the content, which may be a password.
package userfile
