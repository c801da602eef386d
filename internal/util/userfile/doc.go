// Package userfile reads all user-supplied files and safely writes output files. It detects formats
// by content rather than by file name and streams its input, so it also works with pipes. It
// transparently handles:
//   - compression and archives: gzip, bzip2, zstd, snappy-java, zip and tar, which may be nested
//   - encodings: UTF-8, and UTF-16 with a byte order mark; for ISO 8859-1, see [DecodeLatin1]
//   - any platform's line endings, and terminal colour codes
//
// A [Source] is a path or a stream. The function to call depends on the kind of input:
//
//	one text (tree, paste, plan, settings)  Parse, or ReadFile for a small file
//	one small binary file (a keystore)      ReadBytes
//	any number of files (logs)              Walk and File.Lines
//	random or repeated access               File.Keep and Source.Unpack
//
// Bytes that can't be decoded become U+FFFD. A parser must not use or skip such text in silence: see
// [CheckValue].
//
// Decode JSON with [NewJSONDecoder], which bounds the memory used by a single value. All limits are
// defined in package limit, and exceeding one returns a *limit.Error. Use [Source.Counted] to
// report progress while reading large files.
//
// Names inside an archive are never used as file system paths. Data that must be on disk goes into
// a [TempFile], which is created in a private directory and unlinked once it is open.
//
// For output, [Replace] writes a whole file atomically, and [OpenLog] opens a file for appending lines.
//
// Callers must prefix errors with the file's name and tell the user about each [File] that they
// skip. Errors never quote a file's contents, which may include passwords.
package userfile
