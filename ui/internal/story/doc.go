// Package story analyzes the controller's history for the Step view and the state diagrams. It
// groups records into phases, tracks the progress of requests, deletions and elections, chooses the
// topic to follow, and determines whether the pending step may be taken. It produces no text and
// draws nothing.
//
// Call Following.Update with each frame before making any queries about that frame. Update reads
// only new records, so its cost doesn't grow with the size of the cluster.
package story
