package state

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"unicode/utf8"

	"kstate/internal/util/jsonout"
)

// Write writes f to w as a tree file, with one znode per line in the order of f.Znodes. It omits
// any operator-supplied settings that kstate doesn't use to analyze a cluster.
func Write(w io.Writer, f *File) error {
	out := &fileWriter{w: bufio.NewWriterSize(w, 1<<16)}
	out.json = jsonout.NewEncoder(&out.buf, jsonout.Compact)
	format, saved := firstFormat, f.Config.Settings.Saved()
	if saved != nil {
		format = settingsFormat
	}
	if f.Brokers.Asked() {
		format = answersFormat
	}
	if f.Config.Pasted() {
		format = pasteFormat
	}
	if !f.Brokers.Symptoms.IsZero() {
		format = symptomsFormat
	}
	if f.UnstablePaths != nil || f.Brokers.Symptoms.ForeignBrokers != nil || f.Brokers.showShutdown() {
		format = movingFormat
	}
	if f.Brokers.nameOtherController() {
		format = ignoredFormat
	}
	out.line(`{"format": %d,`, format)
	out.field("chroot", f.Chroot)
	if c := f.Config.json(); c != (configJSON{}) {
		out.field("config", c)
	}
	if f.Config.Pasted() {
		out.field("paste", f.Config.Paste)
	}
	if saved != nil {
		out.field("broker_settings", saved)
	}
	if f.Brokers.Asked() {
		out.field("broker_answers", f.Brokers)
	}
	if f.UnstablePaths != nil {
		out.field("changing", f.UnstablePaths)
	}
	if len(f.DefaultACL) > 0 {
		out.field("default_acl", f.DefaultACL)
	}
	out.line(`"znodes": [`)
	for i := range f.Znodes {
		out.value(f.Znodes[i].json())
		if i+1 < len(f.Znodes) {
			out.text(",")
		}
		out.text("\n")
	}
	out.line("]}")
	if out.err == nil {
		out.err = out.w.Flush()
	}
	return out.err
}

// A fileWriter remembers its first error so that Write doesn't need to check after every line.
type fileWriter struct {
	w    *bufio.Writer
	buf  bytes.Buffer
	json *json.Encoder
	err  error
}

func (o *fileWriter) text(s string) {
	if o.err == nil {
		_, o.err = o.w.WriteString(s)
	}
}

func (o *fileWriter) line(format string, args ...any) { o.text(fmt.Sprintf(format+"\n", args...)) }

func (o *fileWriter) value(v any) {
	if o.err != nil {
		return
	}
	o.buf.Reset()
	if o.err = o.json.Encode(v); o.err == nil {
		_, o.err = o.w.Write(bytes.TrimSuffix(o.buf.Bytes(), []byte("\n")))
	}
}

func (o *fileWriter) field(name string, v any) {
	o.text(`"` + name + `": `)
	o.value(v)
	o.text(",\n")
}

func (z *Znode) json() znodeJSON {
	j := znodeJSON{Path: z.Path, Ephemeral: z.Ephemeral, Version: z.Version, Czxid: z.Czxid, ACL: z.ACL, Error: z.Error}
	switch {
	case z.Data == nil:
	case utf8.Valid(z.Data):
		text := string(z.Data)
		j.Data = &text
	default:
		text := base64.StdEncoding.EncodeToString(z.Data)
		j.DataB64 = &text
	}
	return j
}
