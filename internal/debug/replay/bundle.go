package replay

import (
	"path/filepath"
	"strconv"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// A bundle is a zip file for sharing a cluster's state and recent history. It holds the files below.
//
// The history may come from a journal, which is kstate's own recording of a controller. The journal
// itself isn't included, because its end can't be replayed without its beginning, and because there
// is no way to be sure of masking every name in it.
const (
	versionsFile = "versions.json" // the bundle's metadata; see Versions
	treeFile     = "tree.json"     // the znodes at the end of the history, as "kstate export" saves them
	findingsFile = "findings.json" // the output of "kstate audit --json"
	historyFile  = "past.jsonl"    // the history, one bundleLine per line
)

// The versions of the bundle format. A bundle uses the lowest version that can hold its contents.
const (
	firstBundleFormat    = 1
	settingsBundleFormat = 2 // adds broker_settings, and has a tree file of format 2
	answersBundleFormat  = 3 // adds the brokers' responses, in a tree file of format 3

	newestBundleFormat = answersBundleFormat
)

// bundleOrigin is shown to the user as the origin of the broker settings that a bundle supplies.
const bundleOrigin = "the bundle"

// Versions holds a bundle's metadata: the versions of its format, of kstate and of the cluster's
// protocol, as well as the cluster's settings.
type Versions struct {
	Format   int                  `json:"kstate_bundle"`
	Kstate   string               `json:"kstate"`                    // the release that made the bundle
	Made     int64                `json:"made"`                      // Unix milliseconds
	Protocol string               `json:"inter_broker_protocol"`     // as far as the znodes show it
	Settings []model.SettingValue `json:"settings"`                  // settings that the znodes don't show
	Masked   []string             `json:"masked"`                    // the names with aliases: "hosts", "topics"
	Given    *config.Saved        `json:"broker_settings,omitempty"` // settings that the operator supplied
}

// completedFrom returns a copy of v with the format, protocol and settings that snap calls for.
func (v Versions) completedFrom(snap *state.Snapshot) Versions {
	cfg := snap.Config
	v.Protocol = cfg.ProtocolName()
	v.Given = cfg.Settings.Saved()
	v.Settings = []model.SettingValue{
		{Name: config.DeleteTopicEnable, Value: strconv.FormatBool(cfg.DeleteTopicEnable())},
		{Name: model.UncleanSetting, Value: strconv.FormatBool(cfg.UncleanElection())},
	}

	switch {
	case snap.Brokers.Asked():
		v.Format = answersBundleFormat
	case v.Given != nil:
		v.Format = settingsBundleFormat
	default:
		v.Format = firstBundleFormat
	}
	return v
}

// suppliedSettings returns the broker settings that the operator supplied, or nil if there are none.
func (v Versions) suppliedSettings() (*config.Broker, error) { return v.Given.Broker(bundleOrigin) }

// A bundleLine is one line of a bundle's history file. It holds an entry of the history, the znodes
// that have changed since the previous line, or both. The first line with znodes holds all of them.
type bundleLine struct {
	Line                 // the entry; see hasEntry
	Paths  []string      `json:"paths,omitempty"` // if the entry is a write, the znodes that it changed
	Znodes []bundleZnode `json:"znodes,omitempty"`
}

// hasEntry reports whether l holds an entry. Masking may have left only the entry's time.
func (l *bundleLine) hasEntry() bool { return l.What != "" }

// A bundleZnode is a znode in a bundle's history file.
type bundleZnode struct {
	Path    string     `json:"path"`
	Data    string     `json:"data,omitempty"` // as text, so that users can read what they are sharing
	Stat    model.Stat `json:"stat,omitzero"`
	Missing bool       `json:"missing,omitempty"`
	Err     string     `json:"error,omitempty"`
}

func (z *bundleZnode) toModel() model.Znode {
	znode := model.Znode{Path: z.Path, Stat: z.Stat, Missing: z.Missing, Err: z.Err}
	znode.Code = state.CodeOfStoredError(z.Err)
	if z.Data != "" {
		znode.Data = []byte(z.Data)
	}
	return znode
}

// TreeFileOf narrows a bundle, which may have been extracted into a directory, down to its tree file.
// If s is not a bundle, the result behaves like s.
func TreeFileOf(s userfile.Source) userfile.Source {
	isExtractedBundle := s.IsDir() && isRegularFile(filepath.Join(s.Name, versionsFile))
	if isExtractedBundle {
		tree, _ := s.Beside(filepath.Join(s.Name, treeFile)) // fails only if s isn't on disk, but a directory is
		return tree
	}

	// If s is a zipped bundle, this leaves only the tree file.
	return s.Ignoring(versionsFile, findingsFile, historyFile)
}
