// Package order keeps the earlier order of replicas in files, so that kstate elect restore can put it back.
// docs/dev/formats.md describes their format.
//
// The caller must Save a file before its first write to the cluster, and Finish it when all is done. Until
// then, the next run of the same change adds to that file. A finished one is never written again.
package order
