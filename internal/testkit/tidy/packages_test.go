package tidy

// rule says what the non-test files of a package may import in addition to the standard
// library. Test files may import anything.
type rule struct {
	own      []string // packages of this module, by their path in it
	modules  []string // modules or packages of them, including everything below
	anything bool
}

const (
	kmsg      = "github.com/twmb/franz-go/pkg/kmsg"
	zookeeper = "github.com/go-zookeeper/zk"
)

// packages lists what each package may import. This is the only place where that is
// written down. A package may be listed before it exists.
var packages = map[string]rule{
	"model":   {own: []string{"internal/cow"}},
	"engine":  {own: []string{"model", "internal/cow"}},
	"zkwatch": {own: []string{"model"}, modules: []string{zookeeper}},
	"ui": {own: []string{"model", "internal/query"}, modules: []string{
		"charm.land/bubbletea/v2", "charm.land/bubbles/v2", "charm.land/lipgloss/v2",
		"github.com/alecthomas/chroma/v2", "github.com/sahilm/fuzzy",
		"github.com/charmbracelet/x/ansi", "github.com/charmbracelet/colorprofile", // what lipgloss itself measures and colours with
		"github.com/charmbracelet/x/term", // what Bubble Tea itself restores the terminal with
		"golang.org/x/sys/unix",           // dup2, to keep other output off the screen
	}},
	"cmd/kstate": {anything: true},
	"internal/runner": {own: []string{"model", "engine", "zkwatch", "internal/debugger", "internal/journal", "internal/live", "internal/wire", "internal/security", "internal/settings", "internal/tree", "internal/explain", "internal/whatif", "internal/observe", "internal/admin", "internal/migrate", "internal/zkdata", "internal/znodes",
		"internal/replay", "internal/timeline", "internal/lab", "internal/lab/script", "internal/lab/broker", "internal/lab/zkserver"}},

	"internal/cow":      {},
	"internal/znodes":   {own: []string{"model", "internal/cow"}},
	"internal/zkdata":   {own: []string{"model", "internal/znodes"}, modules: []string{"github.com/klauspost/compress"}},
	"internal/debugger": {own: []string{"model", "engine", "internal/cow", "internal/journal", "internal/explain", "internal/settings", "internal/query"}},
	"internal/replay":   {own: []string{"model", "internal/debugger", "internal/journal", "internal/observe/shadow", "internal/query", "internal/settings", "internal/tree", "internal/whatif", "internal/znodes"}},
	"internal/timeline": {own: []string{"model", "engine", "internal/debugger", "internal/explain", "internal/query", "internal/settings", "internal/tree", "internal/whatif", "internal/znodes"}},
	"internal/journal":  {own: []string{"model"}, modules: []string{"github.com/klauspost/compress"}},
	"internal/security": {own: []string{"model"}, modules: []string{kmsg, "github.com/twmb/franz-go/pkg/sasl"}},
	"internal/settings": {own: []string{"model", "engine", "internal/security"}},

	"internal/testkit/testcert": {}, // only for tests
	"internal/tree":             {own: []string{"model", "engine", "internal/query", "internal/settings", "internal/znodes"}},
	"internal/query":            {own: []string{"model"}, modules: []string{"github.com/expr-lang/expr"}},
	"internal/explain":          {own: []string{"model", "engine", "internal/tree"}},
	"internal/migrate":          {own: []string{"model", "internal/tree", "internal/admin"}, modules: []string{kmsg}},
	"internal/wire":             {own: []string{"model", "internal/security"}, modules: []string{kmsg}},
	"internal/observe":          {own: []string{"model", "engine", "zkwatch", "internal/znodes", "internal/tree", "internal/explain", "internal/observe/shadow"}},
	"internal/observe/shadow":   {own: []string{"model", "engine", "internal/znodes"}},
	"internal/admin": {own: []string{"model", "engine", "zkwatch", "internal/tree", "internal/observe", "internal/security", "internal/settings"}, modules: []string{kmsg,
		"github.com/twmb/franz-go/pkg/kgo", "github.com/twmb/franz-go/pkg/kversion"}},
	"internal/whatif":       {own: []string{"model", "engine", "internal/observe/shadow", "internal/whatif/world", "internal/tree", "internal/explain", "internal/znodes", "internal/lab/zkserver"}},
	"internal/live":         {own: []string{"model", "zkwatch", "internal/wire", "internal/security"}},
	"internal/whatif/world": {own: []string{"model", "internal/znodes", "internal/lab/zkserver"}},

	// The lab must not repeat the controller's mistakes. So only packages that run both
	// together, such as sim, may know both.
	"internal/lab":          {own: []string{"model", "internal/lab/zkserver", "internal/lab/broker"}, modules: []string{kmsg}},
	"internal/lab/zkserver": {own: []string{"model", "internal/cow", "internal/znodes"}},
	"internal/lab/broker":   {own: []string{"model"}, modules: []string{kmsg, zookeeper}},
	"internal/testkit/sim": {own: []string{"model", "engine", "internal/debugger", "internal/journal", "internal/whatif/world", "internal/whatif", "internal/wire",
		"internal/lab", "internal/lab/zkserver", "internal/lab/broker", "internal/testkit/invariants"}, modules: []string{kmsg}},
	"internal/lab/script": {own: []string{"model"}},

	// Packages for tests.
	"internal/testkit/invariants": {own: []string{"model", "engine"}},
	"internal/testkit/realkafka":  {modules: []string{zookeeper, "github.com/twmb/franz-go/pkg"}},
	"internal/testkit/cireport":   {},
	"internal/testkit/rounds":     {},
	"internal/testkit/cost":       {},
	"internal/testkit/compat":     {},
	"internal/testkit/labtest":    {own: []string{"model", "internal/runner", "internal/tree", "internal/lab", "internal/lab/broker", "internal/lab/zkserver"}, modules: []string{kmsg, zookeeper}},
	"internal/testkit/tidy":       {},
}

// engineBans are the standard packages that would give the engine a clock, random
// numbers, the network, the machine or another goroutine. Package time is allowed,
// because the engine needs durations; clock lists what it must not use of it.
var engineBans = []string{"net", "os", "math/rand", "crypto/rand", "sync", "syscall", "io/ioutil", "log", "testing", "unsafe"}

// clock lists the functions of package time that read the clock or wait.
var clock = map[string]bool{"Now": true, "Since": true, "Until": true, "Sleep": true, "After": true, "AfterFunc": true,
	"Tick": true, "NewTimer": true, "NewTicker": true}

// recovers lists the files outside the engine that may call recover, each with the
// reason.
var recovers = map[string]string{
	"internal/lab/zkserver/conn.go": "a panic in one connection's request must not take the server's other clients with it",
}
