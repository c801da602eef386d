package journal

import "encoding/json"

// A rawLine is one JSON line of a journal, as encoding/json decodes it. It has the fields of every
// kind of line, so most of them are empty. docs/dev/formats.md describes the format.
type rawLine struct {
	// These are common to several kinds of line. See Record for their meaning.
	N              uint64 `json:"n"`
	To             uint64 `json:"to"`
	At             int64  `json:"at"`
	Event          uint64 `json:"event"`
	AdminRequestID uint64 `json:"aside"`
	Text           string `json:"text"`

	// The first line of a record has one of these fields, which determines the record's kind.
	Input    string          `json:"input"`     // the name of the input's type
	Step     string          `json:"step"`      // the name of the step
	ResultOf uint64          `json:"result_of"` // the record number of the result's step
	Command  string          `json:"command"`
	Notice   string          `json:"notice"`
	Gap      *Lost           `json:"gap"`
	Engine   json.RawMessage `json:"engine"`

	// A continuation line has these instead.
	More  string `json:"more"`  // the list that it continues: "ops" or "results"
	First int    `json:"first"` // the index at which it continues that list

	// The types of these fields depend on the kind of line, so they are decoded later.
	Of   json.RawMessage `json:"of"`   // a whole input or step, or a client's request or its response
	ID   json.RawMessage `json:"id"`   // a client request's number, or the topic ID in a result
	From json.RawMessage `json:"from"` // a request's client, or the old state of a transition
	Ask  json.RawMessage `json:"ask"`  // a client request's name, or in a Reply its number

	// Total is the full length of a list. A request to a broker always has it, for its partitions. A
	// call or result has it only if its operations don't fit on one line.
	Total int `json:"total"`

	rawStep
	rawOutcome // on a result's own line
	rawBrokerRequest
}

// rawStep holds the details of a step.
type rawStep struct {
	Settled  bool       `json:"settled"`
	Inferred bool       `json:"inferred"`
	Result   *rawResult `json:"result"` // nil unless the result shares the step's line

	// The beginning of an event.
	Cause      string `json:"cause"`
	EnqueuedAt int64  `json:"enqueued_at"`

	// A run of state transitions.
	Moves    int      `json:"moves"`
	Into     string   `json:"into"`
	Reason   string   `json:"reason"`
	Subjects []string `json:"subjects"`

	// A ZooKeeper call.
	Purpose string  `json:"purpose"`
	Fence   *int32  `json:"fence"` // the expected version of /controller_epoch; nil if not fenced
	Atomic  bool    `json:"atomic"`
	Ops     []rawOp `json:"ops"`
}

// rawBrokerRequest holds the details of a request to a broker, or of its response.
type rawBrokerRequest struct {
	Broker  int32  `json:"broker"`
	Request string `json:"request"` // the request's kind, such as "LeaderAndIsr"

	// The request.
	Version         int16    `json:"version"`
	ControllerEpoch int32    `json:"controller_epoch"`
	BrokerEpoch     int64    `json:"broker_epoch"`
	Entries         []string `json:"entries"`

	// The response.
	Send       uint64  `json:"send"` // the record number of the request
	Error      int16   `json:"error"`
	Partitions [][]any `json:"partitions"` // each is [topic, error, partition, ...]
}

// A rawResult is a result that shares its step's line.
type rawResult struct {
	At int64  `json:"at"`
	ID string `json:"id"`
	rawOutcome
}

// rawOutcome holds the fields that a result has on its step's line and on its own line alike.
type rawOutcome struct {
	Code    string        `json:"code"`
	Results []rawOpResult `json:"results"`
}

// A rawOp is an encoded model.Op.
type rawOp struct {
	Op         string `json:"op"`
	Path       string `json:"path"`
	Watch      bool   `json:"watch"`
	Ephemeral  bool   `json:"ephemeral"`
	Sequential bool   `json:"sequential"`
	Version    int32  `json:"version"`
	rawData
}

// A rawOpResult is an encoded model.OpResult.
type rawOpResult struct {
	Code     string   `json:"code"`
	Check    string   `json:"check"`
	Stat     []int64  `json:"stat"`
	Children []string `json:"children"`
	rawData
}

// rawData holds a znode's data, which is stored as text if it is valid UTF-8 and as base64 otherwise.
type rawData struct {
	Text   *string `json:"data"`
	Binary []byte  `json:"data_b64"`
}

// bytes returns the data, or nil if the znode's data is null.
func (d *rawData) bytes() []byte {
	if d.Text != nil {
		return []byte(*d.Text)
	}
	return d.Binary
}
