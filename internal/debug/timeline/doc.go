// Package timeline lets a screen look back. It stands between the screen and whatever sends frames: a
// controller, an observer or a replay. In the present it passes frames and commands on. In the past it
// makes frames from the moments in the history, and no command reaches the cluster. So looking back
// never holds a controller. To the frames of both it adds the answers of an analysis.Worker. It tells an
// analysis.Poller of the present, and has that judged again when the brokers say something new.
//
// Duties of the caller: give it the Breakpoints that the controller has. The history of a replay must end
// with a record that stands for its end.
package timeline
