package broker

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"kstate/model"
)

// A Disk holds a broker's log directories and logs, which persist across restarts. A log stores
// only record counts, not the records themselves.
type Disk struct {
	dirs      []*logDir
	lost      []model.TopicPartition // the logs in failed directories; replaced rather than modified
	deletions int                    // counts the logs renamed for deletion, to make their names unique
}

// A logDir is a log directory. Once it has failed, it stays so until it is repaired and mounted again.
type logDir struct {
	path     string
	failed   bool
	repaired bool // it has failed, but will work again after the next Mount
	logs     map[model.TopicPartition]*partitionLog
	deleting []deletedLog
}

type partitionLog struct {
	dir       *logDir
	topicID   model.Uuid // zero if none was ever assigned
	records   records
	watermark int64 // the high watermark
}

// A deletedLog is a log that has been renamed for deletion but is still on disk.
type deletedLog struct {
	name    string // topic-partition.<unique>-delete
	purgeAt time.Time
}

// NewDisk returns a disk with n healthy log directories, named dir/0, dir/1 and so on.
func NewDisk(dir string, n int) *Disk {
	d := &Disk{}
	for i := range n {
		d.addDir(fmt.Sprintf("%s/%d", dir, i))
	}
	return d
}

func (d *Disk) addDir(path string) {
	d.dirs = append(d.dirs, &logDir{path: path, logs: map[model.TopicPartition]*partitionLog{}})
}

// addInitialLogs puts empty logs on a new disk. The lost ones go in the first directory, which is
// then marked as failed. A log that is in both lists is lost.
func (d *Disk) addInitialLogs(logs, lost []model.TopicPartition) {
	for _, dir := range d.dirs {
		dir.logs = make(map[model.TopicPartition]*partitionLog, len(logs)/len(d.dirs))
	}

	first := d.dirs[0]
	for _, tp := range lost {
		first.logs[tp] = &partitionLog{dir: first}
		first.failed = true
	}
	if d.allFailed() {
		d.addDir(path.Dir(first.path) + "/1") // a broker needs a working directory
	}

	for _, tp := range logs {
		isLost := first.failed && first.logs[tp] != nil
		if !isLost {
			d.create(tp, model.Uuid{})
		}
	}
	d.refreshLost()
}

// refreshLost recomputes d.lost.
func (d *Disk) refreshLost() {
	d.lost = nil
	for _, dir := range d.dirs {
		if dir.failed {
			d.lost = append(d.lost, dir.sortedPartitions()...)
		}
	}
}

func (dir *logDir) sortedPartitions() []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(dir.logs), model.TopicPartition.Compare)
}

// Repair marks a failed log directory as repaired. The directory and its logs become usable at the
// next Mount, because a running broker never retries a failed directory.
func (d *Disk) Repair(path string) error {
	for _, dir := range d.dirs {
		if dir.path == path {
			dir.repaired = dir.failed
			return nil
		}
	}
	return fmt.Errorf("no log directory %s; there are %v", path, d.paths())
}

// Mount prepares the disk when a broker starts. It brings repaired directories back online and
// removes deleted logs whose deletion delay has passed.
func (d *Disk) Mount(now time.Time) {
	for _, dir := range d.dirs {
		if dir.repaired {
			dir.failed = false
			dir.repaired = false
		}
	}
	d.refreshLost()
	d.purge(now)
}

func (d *Disk) paths() []string {
	var out []string
	for _, dir := range d.dirs {
		out = append(out, dir.path)
	}
	return out
}

// find returns tp's log if it is in a working directory, or nil.
func (d *Disk) find(tp model.TopicPartition) *partitionLog {
	for _, dir := range d.dirs {
		if l := dir.logs[tp]; l != nil && !dir.failed {
			return l
		}
	}
	return nil
}

func (d *Disk) anyFailed() bool {
	return slices.ContainsFunc(d.dirs, func(dir *logDir) bool { return dir.failed })
}

func (d *Disk) allFailed() bool {
	return !slices.ContainsFunc(d.dirs, func(dir *logDir) bool { return !dir.failed })
}

// create creates a log in the working directory that has the fewest logs, preferring the first in a
// tie. It returns nil if all directories have failed.
//
// Kafka: LogManager.nextLogDirs.
func (d *Disk) create(tp model.TopicPartition, id model.Uuid) *partitionLog {
	var best *logDir
	for _, dir := range d.dirs {
		if !dir.failed && (best == nil || len(dir.logs) < len(best.logs)) {
			best = dir
		}
	}
	if best == nil {
		return nil
	}

	l := &partitionLog{dir: best, topicID: id}
	best.logs[tp] = l
	return l
}

// remove renames tp's log for deletion, to be purged at the given time. It reports whether it found
// the log in a working directory.
//
// Kafka: LogManager.asyncDelete.
func (d *Disk) remove(tp model.TopicPartition, purgeAt time.Time) bool {
	l := d.find(tp)
	if l == nil {
		return false
	}

	delete(l.dir.logs, tp)
	d.deletions++
	name := fmt.Sprintf("%s.%032x-delete", tp, d.deletions)
	l.dir.deleting = append(l.dir.deleting, deletedLog{name: name, purgeAt: purgeAt})
	return true
}

// purge removes the renamed logs whose deletion delay has passed.
func (d *Disk) purge(now time.Time) {
	for _, dir := range d.dirs {
		dir.deleting = slices.DeleteFunc(dir.deleting, func(l deletedLog) bool { return !l.purgeAt.After(now) })
	}
}

// A LogDir describes a log directory and its contents.
type LogDir struct {
	Path     string
	Failed   bool
	Logs     []model.TopicPartition // sorted
	Bytes    int64                  // the size of those logs
	Deleting []string               // the names of logs that are renamed for deletion, sorted
}

// Dirs returns a description of each log directory, in order.
func (d *Disk) Dirs() []LogDir {
	var dirs []LogDir
	for _, dir := range d.dirs {
		var deleting []string
		for _, l := range dir.deleting {
			deleting = append(deleting, l.name)
		}
		slices.Sort(deleting)
		dirs = append(dirs, LogDir{
			Path:     dir.path,
			Failed:   dir.failed,
			Logs:     dir.sortedPartitions(),
			Bytes:    dir.logBytes(),
			Deleting: deleting,
		})
	}
	return dirs
}
