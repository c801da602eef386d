package broker

import (
	"cmp"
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
	dirs    []*logDir
	lost    []model.TopicPartition // in failed directories; replaced, never changed
	renamed int                    // makes the names of logs under deletion unique
}

type logDir struct {
	path     string
	failed   bool
	repaired bool // good again at the next mount
	logs     map[model.TopicPartition]*log
	deleting []deleting
}

type log struct {
	dir       *logDir
	topicID   model.Uuid // zero: none was ever assigned
	records   records
	watermark int64 // the high watermark
}

// deleting is a log that has been renamed for deletion but is still on disk.
type deleting struct {
	name string // topic-partition.<unique>-delete
	due  time.Time
}

// NewDisk returns a disk with n healthy log directories, named dir/0, dir/1 and so on.
func NewDisk(dir string, n int) *Disk {
	d := &Disk{}
	for i := range n {
		d.dirs = append(d.dirs, &logDir{path: fmt.Sprintf("%s/%d", dir, i), logs: map[model.TopicPartition]*log{}})
	}
	return d
}

// fill puts logs on a new disk. One that is in both lists is lost.
func (d *Disk) fill(logs, lost []model.TopicPartition) {
	for _, dir := range d.dirs {
		dir.logs = make(map[model.TopicPartition]*log, len(logs)/len(d.dirs))
	}
	first := d.dirs[0]
	for _, tp := range lost {
		first.logs[tp], first.failed = &log{dir: first}, true
	}
	if d.allFailed() {
		d.dirs = append(d.dirs, &logDir{path: path.Dir(first.path) + "/1", logs: map[model.TopicPartition]*log{}})
	}
	for _, tp := range logs {
		if !first.failed || first.logs[tp] == nil {
			d.create(tp, model.Uuid{})
		}
	}
	d.refreshLost()
}

func (d *Disk) refreshLost() {
	d.lost = nil
	for _, dir := range d.dirs {
		if dir.failed {
			d.lost = append(d.lost, slices.SortedFunc(maps.Keys(dir.logs), model.TopicPartition.Compare)...)
		}
	}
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
			dir.failed, dir.repaired = false, false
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

// find looks for a log in the good directories.
func (d *Disk) find(tp model.TopicPartition) *log {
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

// create makes a log in the good directory with the fewest logs, the first of
// them if there are several; nil when none is good. Kafka: LogManager.nextLogDirs.
func (d *Disk) create(tp model.TopicPartition, id model.Uuid) *log {
	var best *logDir
	for _, dir := range d.dirs {
		if !dir.failed && (best == nil || len(dir.logs) < len(best.logs)) {
			best = dir
		}
	}
	if best == nil {
		return nil
	}
	l := &log{dir: best, topicID: id}
	best.logs[tp] = l
	return l
}

// remove renames the log for deletion; it is gone at due. False when there is
// no such log in a good directory. Kafka: LogManager.asyncDelete.
func (d *Disk) remove(tp model.TopicPartition, due time.Time) bool {
	l := d.find(tp)
	if l == nil {
		return false
	}
	delete(l.dir.logs, tp)
	d.renamed++
	l.dir.deleting = append(l.dir.deleting, deleting{name: fmt.Sprintf("%s.%032x-delete", tp, d.renamed), due: due})
	return true
}

// purge forgets the renamed logs whose time has come.
func (d *Disk) purge(now time.Time) {
	for _, dir := range d.dirs {
		dir.deleting = slices.DeleteFunc(dir.deleting, func(x deleting) bool { return !x.due.After(now) })
	}
}

// A LogDir describes a log directory and its contents.
type LogDir struct {
	Path     string
	Failed   bool
	Logs     []model.TopicPartition // sorted
	Deleting []string               // renamed logs that are still there
}

// Dirs returns a description of each log directory, in order.
func (d *Disk) Dirs() []LogDir {
	var out []LogDir
	for _, dir := range d.dirs {
		l := LogDir{Path: dir.path, Failed: dir.failed}
		for tp := range dir.logs {
			l.Logs = append(l.Logs, tp)
		}
		slices.SortFunc(l.Logs, model.TopicPartition.Compare)
		for _, x := range dir.deleting {
			l.Deleting = append(l.Deleting, x.name)
		}
		slices.SortFunc(l.Deleting, cmp.Compare)
		out = append(out, l)
	}
	return out
}
