package state

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"unicode/utf8"

	"kstate/internal/util/jsonout"
)

// Write writes f to w as a tree file, with one znode per line in the order of f.Znodes. It omits
// any operator-supplied settings that kstate doesn't use to analyze a cluster.
func Write(w io.Writer, f *File) error {
	out := newFileWriter(w)
	settings := f.Config.Settings.Saved()

	out.writeString(fmt.Sprintf(`{"format": %d,`+"\n", f.lowestFormat(settings != nil)))
	out.writeField("chroot", f.Chroot)
	if c := f.Config.json(); c != (configJSON{}) {
		out.writeField("config", c)
	}
	if f.Config.Pasted() {
		out.writeField("paste", f.Config.Paste)
	}
	if settings != nil {
		out.writeField("broker_settings", settings)
	}
	if f.Brokers.Asked() {
		out.writeField("broker_answers", f.Brokers)
	}
	if f.UnstablePaths != nil {
		out.writeField("changing", f.UnstablePaths)
	}
	if len(f.DefaultACL) > 0 {
		out.writeField("default_acl", f.DefaultACL)
	}

	out.writeString(`"znodes": [` + "\n")
	for i := range f.Znodes {
		out.writeJSON(f.Znodes[i].json())
		if i+1 < len(f.Znodes) {
			out.writeString(",")
		}
		out.writeString("\n")
	}
	out.writeString("]}\n")

	return out.flush()
}

// lowestFormat returns the lowest format version that can hold f, so that older versions of kstate
// can read the file if possible. hasSettings says whether the file has the field broker_settings.
func (f *File) lowestFormat(hasSettings bool) int {
	switch {
	case f.Brokers.Symptoms.Hung != nil, slices.ContainsFunc(f.Znodes, hasLaterZxids):
		return hungFormat
	case f.Brokers.anyNamesOtherController():
		return otherControllerFormat
	case f.UnstablePaths != nil, f.Brokers.Symptoms.ForeignBrokers != nil, f.Brokers.anyShuttingDown():
		return changingFormat
	case !f.Brokers.Symptoms.IsZero():
		return symptomsFormat
	case f.Config.Pasted():
		return pasteFormat
	case f.Brokers.Asked():
		return answersFormat
	case hasSettings:
		return settingsFormat
	}
	return firstFormat
}

func hasLaterZxids(z Znode) bool { return z.Mzxid != 0 || z.Pzxid != 0 }

// A fileWriter writes the parts of a tree file. It remembers its first error, and does nothing from
// then on, so that Write doesn't need to check after every line.
type fileWriter struct {
	w       *bufio.Writer
	encoder *json.Encoder // writes to encoded
	encoded bytes.Buffer  // holds one value, so that the encoder's trailing newline can be removed
	err     error
}

func newFileWriter(w io.Writer) *fileWriter {
	const bufferBytes = 64 << 10
	fw := &fileWriter{w: bufio.NewWriterSize(w, bufferBytes)}
	fw.encoder = jsonout.NewEncoder(&fw.encoded, jsonout.Compact)
	return fw
}

func (fw *fileWriter) writeString(s string) {
	if fw.err == nil {
		_, fw.err = fw.w.WriteString(s)
	}
}

// writeJSON writes v as compact JSON, without a newline.
func (fw *fileWriter) writeJSON(v any) {
	if fw.err != nil {
		return
	}

	fw.encoded.Reset()
	fw.err = fw.encoder.Encode(v)
	if fw.err == nil {
		_, fw.err = fw.w.Write(bytes.TrimSuffix(fw.encoded.Bytes(), []byte("\n")))
	}
}

// writeField writes a top-level field and a comma on a line of their own.
func (fw *fileWriter) writeField(name string, v any) {
	fw.writeString(`"` + name + `": `)
	fw.writeJSON(v)
	fw.writeString(",\n")
}

// flush writes any buffered text and returns the first error.
func (fw *fileWriter) flush() error {
	if fw.err != nil {
		return fw.err
	}
	return fw.w.Flush()
}

// json converts z to its JSON form. Data that isn't valid UTF-8 is encoded in base64.
func (z *Znode) json() znodeJSON {
	j := znodeJSON{Path: z.Path, Ephemeral: z.Ephemeral, Version: z.Version, Czxid: z.Czxid, ACL: z.ACL, Error: z.Error}
	j.Mzxid = z.Mzxid
	j.Pzxid = z.Pzxid
	switch {
	case z.Data == nil:
		// Null data is represented by omitting both fields.
	case utf8.Valid(z.Data):
		text := string(z.Data)
		j.Data = &text
	default:
		text := base64.StdEncoding.EncodeToString(z.Data)
		j.DataB64 = &text
	}
	return j
}
