package observe

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/zkwatch"
)

// inspector reads the znodes of the chosen subject beside the loop, because a read waits
// while ZooKeeper is away. It reads again only if one of them has changed.
type inspector struct {
	conn *zkwatch.Conn
	read chan *model.Inspection // results of reads

	subject    model.Subject
	paths      []string
	inspection *model.Inspection // of the subject; nil until it has been read
	stale      bool
	reading    bool
}

func newInspector(conn *zkwatch.Conn) inspector {
	return inspector{conn: conn, read: make(chan *model.Inspection, 1)}
}

func (i *inspector) choose(s model.Subject) {
	i.subject, i.paths, i.inspection, i.stale = s, s.Paths(), nil, true
}

// changed notes that a znode has changed.
func (i *inspector) changed(path string) {
	if slices.Contains(i.paths, path) {
		i.stale = true
	}
}

// look starts a read if one is needed.
func (i *inspector) look(connected bool) {
	if !i.stale || i.reading || !connected || i.subject.Kind == model.NoSubject {
		return
	}
	i.stale, i.reading = false, true
	subject, paths, conn, read := i.subject, i.paths, i.conn, i.read
	go func() {
		znodes, _ := model.ReadZnodes(conn.Do, "peek", paths...) // the screen shows what failed
		read <- &model.Inspection{Subject: subject, Znodes: znodes, At: time.Now().UnixMilli()}
	}()
}

// take takes the result of a read, unless another subject was chosen since.
func (i *inspector) take(in *model.Inspection) {
	i.reading = false
	if in.Subject == i.subject {
		i.inspection = in
	}
}
