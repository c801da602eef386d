// Package timeline lets the dashboard browse a cluster's history. Run sits between the dashboard and the
// source of its frames, which is a controller, an observer or a replay. While the dashboard shows the
// present, frames and commands pass through. While it shows the past, frames are built from the history and
// the operator's commands can't change the cluster, so browsing never pauses a controller.
//
// In both cases the timeline attaches an analysis.Worker's results to each frame. It also passes live frames
// to an analysis.Poller and has the present reanalysed when new broker responses arrive.
//
// Options.Breakpoints must be the same set that the controller uses. The history of a replay must
// end with a record that marks the end of the replay.
package timeline
