package ui

import (
	"fmt"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
)

// decoded is the content of the znodes that were inspected.
type decoded struct {
	of         *model.Inspection
	topic      *model.TopicAssignment
	leadership *model.LeaderIsrAndControllerEpoch
	broker     *model.BrokerRegistration
	marker     tristate // the delete marker
	stateRead  bool     // the state znode was read; without leadership there is none
	topicRead  bool
	brokerRead bool
	errors     []string
}

// tristate is yes, no, or unknown.
type tristate uint8

const (
	unknown tristate = iota
	yes
	no
)

// decode reads the znodes in the way that a controller does.
func decode(r *model.Inspection) decoded {
	d := decoded{of: r}
	if r == nil {
		return d
	}
	for i := range r.Znodes {
		z := &r.Znodes[i]
		if z.Err != "" {
			continue
		}
		if err := d.decodeZnode(z); err != nil {
			d.errors = append(d.errors, err.Error())
		}
	}
	return d
}

func (d *decoded) decodeZnode(z *model.Znode) error {
	path := dump.KafkaPath(z.Path)
	switch model.ParsePath(path).Kind {
	case model.DeleteTopicZnode:
		d.marker = yes
		if z.Missing {
			d.marker = no
		}
	case model.PartitionStateZnode:
		if !z.Missing {
			l, present, err := model.DecodePartitionState(path, z.Data)
			if err != nil {
				return err
			}
			if present {
				l.PartitionEpoch = z.Stat.Version
				d.leadership = &l
			}
		}
		d.stateRead = true
	case model.TopicZnode:
		if !z.Missing {
			t, present, err := model.DecodeTopic(path, z.Data)
			if err != nil {
				return err
			}
			if present {
				d.topic = &t
			}
		}
		d.topicRead = true
	case model.BrokerZnode:
		if !z.Missing {
			b, err := model.DecodeBroker(path, z.Data)
			if err != nil {
				return err
			}
			b.Epoch = z.Stat.Czxid
			d.broker = &b
		}
		d.brokerRead = true
	}
	return nil
}

// inspection is what was read for the subject, nil until it is ready.
func (in *inspector) inspection(f *model.Frame) *model.Inspection {
	if f.Inspection == nil || f.Inspection.Subject != in.subject {
		return nil
	}
	return f.Inspection
}

// znodes shows the znodes of the subject.
func (in *inspector) znodes(f *model.Frame) []line {
	r := in.inspection(f)
	if r == nil {
		return []line{{{faint, "reading the znodes …"}}}
	}
	var out []line
	for i := range r.Znodes {
		if i > 0 {
			out = append(out, nil)
		}
		out = in.appendZnode(out, &r.Znodes[i])
	}
	return append(out, diskLines(r.Dirs)...)
}

func (in *inspector) appendZnode(out []line, z *model.Znode) []line {
	out = append(out, line{{strong, in.path(z.Path)}})
	switch {
	case z.Err != "":
		return append(out, line{{bad, "cannot be read: " + z.Err}})
	case z.Missing:
		return append(out, line{{faint, "does not exist"}})
	}
	about := fmt.Sprintf("version %d  czxid %d  mzxid %d", z.Stat.Version, z.Stat.Czxid, z.Stat.Mzxid)
	if z.Stat.EphemeralOwner != 0 {
		about += fmt.Sprintf("  ephemeral, session 0x%x", z.Stat.EphemeralOwner)
	}
	out = append(out, line{{faint, about}})
	if was, ok := in.seen.before(z); ok {
		out = append(out, line{{faint, "changed since version " + itoa(was.Stat.Version)}})
		return append(out, in.payloads.Changed(z.Path, was.Data, z.Data)...)
	}
	return append(out, in.payloads.OfZnode(z.Path, z.Data)...)
}

// seenZnodes has the last two versions of each znode that the inspector has shown of its subject.
type seenZnodes map[string]struct{ old, now model.Znode }

// before notes a znode, and returns the version that was shown before it, if that is an older one.
func (s *seenZnodes) before(z *model.Znode) (model.Znode, bool) {
	if *s == nil {
		*s = seenZnodes{}
	}
	x := (*s)[z.Path]
	if x.now.Path == "" || x.now.Stat.Version != z.Stat.Version || x.now.Stat.Czxid != z.Stat.Czxid {
		x.old, x.now = x.now, *z
		(*s)[z.Path] = x
	}
	return x.old, x.old.Path != "" && x.old.Stat.Czxid == z.Stat.Czxid && x.old.Stat.Version < z.Stat.Version
}

// path cuts the beginning of a path that is too long, because its end says more.
func (in *inspector) path(p string) string {
	if w := canvas.Width(p); w > in.lineWidth {
		return canvas.Ellipsis + canvas.CutLeft(p, w-in.lineWidth+1)
	}
	return p
}

// diskLines shows the log directories of a broker of the lab: its partitions, and those that
// are being deleted.
func diskLines(dirs []model.LogDir) []line {
	if dirs == nil {
		return nil
	}
	out := []line{nil, {{heading, "log directories"}}}
	for _, d := range dirs {
		head := line{{strong, d.Path}}
		if d.Failed {
			head = append(head, span{bad, " failed"})
		}
		out = append(out, head)
		for i, tp := range d.Logs {
			if i == logsShown {
				out = append(out, line{{faint, "  and " + itoa(len(d.Logs)-i) + " more"}})
				break
			}
			out = append(out, line{{plain, "  " + tp.String()}})
		}
		for i, name := range d.Deleting {
			if i == logsShown {
				out = append(out, line{{faint, "  and " + itoa(len(d.Deleting)-i) + " more that are being deleted"}})
				break
			}
			out = append(out, line{{removed, "  " + name}})
		}
		if len(d.Logs)+len(d.Deleting) == 0 {
			out = append(out, line{{faint, "  empty"}})
		}
	}
	return out
}

const logsShown = 100 // in one directory
