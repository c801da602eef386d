package state

import (
	"encoding/base64"
	"errors"
	"fmt"

	"kstate/model"
)

// The versions of the tree file format. A file is written with the lowest version that can hold its content.
const (
	firstFormat           = 1
	settingsFormat        = 2 // adds broker_settings
	answersFormat         = 3 // adds broker_answers
	pasteFormat           = 4 // adds paste
	symptomsFormat        = 5 // adds broker_answers.symptoms
	changingFormat        = 6 // adds changing, foreign brokers, and the offline replicas of a broker in shutdown
	otherControllerFormat = 7 // adds brokers that disagree with ZooKeeper about the controller
	hungFormat            = 8 // adds hung brokers without a registration, and the znodes' mzxid and pzxid
	newestFormat          = hungFormat
)

// A File is the content of a tree file, the JSON form of a Snapshot. It is only a storage format,
// and code that analyzes a cluster takes a Snapshot instead.
type File struct {
	Chroot        string // such as /a/b, or "" for none
	Config        Config
	Brokers       BrokerAnswers
	UnstablePaths UnstablePaths
	DefaultACL    []ACL   // applies to the znodes that have no ACL of their own
	Znodes        []Znode // includes the znodes outside the chroot
}

// A Znode is a znode as stored in a tree file.
type Znode struct {
	Path         string // includes the chroot
	Data         []byte // nil for null data
	Ephemeral    bool   // belongs to a live session
	Version      int32  // data version
	Czxid        int64  // the zxid that created it; for a broker's registration, this is the broker epoch
	Mzxid, Pzxid int64  // the zxids of the last changes to its data and its children; see Snapshot.File
	ACL          []ACL
	Error        string // the error when reading this znode, such as NoAuth
}

// znodeJSON is the JSON form of an element of a tree file's znodes array.
type znodeJSON struct {
	Path      string  `json:"path"`
	Data      *string `json:"data,omitempty"`
	DataB64   *string `json:"data_b64,omitempty"`
	Ephemeral bool    `json:"ephemeral,omitempty"`
	Version   int32   `json:"version,omitempty"`
	Czxid     int64   `json:"czxid,omitempty"`
	Mzxid     int64   `json:"mzxid,omitempty"`
	Pzxid     int64   `json:"pzxid,omitempty"`
	ACL       []ACL   `json:"acl,omitempty"`
	Error     string  `json:"error,omitempty"`
}

// znode validates j and converts it to a Znode.
func (j *znodeJSON) znode() (Znode, error) {
	z := Znode{Path: j.Path, Ephemeral: j.Ephemeral, Version: j.Version, Czxid: j.Czxid, ACL: j.ACL, Error: j.Error}
	z.Mzxid = j.Mzxid
	z.Pzxid = j.Pzxid
	if j.Path == "" {
		return z, errors.New(`field path is missing or empty`)
	}
	if err := model.CheckPath(z.Path); err != nil {
		return z, fmt.Errorf("field path: %w", err)
	}

	switch {
	case j.Data != nil && j.DataB64 != nil:
		return z, errors.New(`it has both data and data_b64: remove one of them`)
	case j.Data != nil:
		z.Data = []byte(*j.Data)
	case j.DataB64 != nil:
		data, err := base64.StdEncoding.DecodeString(*j.DataB64)
		if err != nil {
			return z, fmt.Errorf("field data_b64: %w", err)
		}
		z.Data = data
	}
	return z, nil
}
