// Package progress lets long-running work report its progress without knowing how it is displayed.
//
// The work calls [Begin] with its context, updates the returned [Task] with Set or Add, and must
// call End when it finishes. To display progress, attach a [Board] to the context using [With]. If
// the context has no Board, reporting does nothing.
package progress
