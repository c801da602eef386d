// Package order saves the previous order of partition replicas to files for use by kstate elect
// restore. The format is described in docs/dev/formats.md.
//
// Callers get a [File] from [For]. They must call [File.Save] before their first write to the
// cluster and [File.Finish] once the change is complete. Until a file is finished, rerunning the
// same change adds to it. A finished file is never written again.
package order
