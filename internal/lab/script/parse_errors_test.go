package script

import (
	"errors"
	"strings"
	"testing"
)

// An error must say where it is, which word is wrong, and what is allowed there. The scenario is
// named x, so "x:2:6" means line 2, column 6.
func TestParseErrors(t *testing.T) {
	tests := []struct {
		name string
		text string
		want string // a part of the message
	}{
		// The header.
		{
			"broker count is not a number",
			"brokers none",
			`x:1:9: "none" is not understood: expected how many brokers (a number from 1 to 50)`,
		},
		{
			"broker count is repeated",
			"brokers 3\nbrokers 2",
			`x:2:1: "brokers" is not understood: expected brokers once`,
		},
		{"misspelled header keyword", "brokrs 3", `expected title, goal, teaches, hint, brokers, broker, topic`},
		{"broker count is missing", "brokers", `x:1:8: the line ends here: expected how many brokers`},
		{
			"topic size is missing",
			"topic orders",
			`x:1:13: the line ends here: expected partitions x replicas, like 3x2, or assignment`,
		},
		{"malformed topic size", "topic orders 3by2", `"3by2" is not understood: expected partitions x replicas`},
		{"illegal topic name", "topic a/b 1x1", `x:1:7: "a/b" is not understood: expected a topic (`},
		{"topic is repeated", "topic a 1x1\ntopic a 1x1", `expected each topic once`},
		{"config without a value", "topic a 1x1 config x", `expected a setting like key=value`},
		{"time without a unit", "session 5", `expected a time like 500ms or 2s`},
		{"unknown protocol version", "protocol 4.0", `expected a version like 2.4`},
		{"broker without a setting", "broker 1", `expected rack, dirs or protocol`},
		{"empty title", "title", `x:1:6: the line ends here: expected a text`},
		{
			"more replicas than brokers",
			"topic a 1x3\nbrokers 2",
			`x:1:9: "1x3" is not understood: expected no more replicas than brokers, which are 2`,
		},
		{"more replicas than default brokers", "topic a 1x4", `no more replicas than brokers, which are 3`},
		{
			"assignment to an unknown broker",
			"topic a assignment 1,2;3,4",
			`x:1:20: "1,2;3,4" is not understood: expected replicas on brokers 1 to 3`,
		},

		// Sections, and what belongs in them.
		{"action in the header", "kill broker 1", `"kill" is not understood: expected title`},
		{"header keyword in a section", "start:\ntitle x", `belongs before start:`},
		{"say in the header", "say x", `say belongs after start: or solution:`},
		{"action among the goals", "reached:\nkill broker 1", `expected expect: the goal is made of expectations`},
		{"word after a section heading", "start: now", `expected the end of the line`},

		// Actions.
		{"misspelled second word", "start:\nkill brokr 1", `x:2:6: "brokr" is not understood: expected "broker"`},
		{"broker ID is not a number", "start:\nkill broker one", `"one" is not understood: expected a broker id`},
		{"extra word", "start:\nkill broker 1 now", `x:2:15: "now" is not understood: expected the end of the line`},
		{"misspelled action", "start:\nkil broker 1", `expected cancel, clear, continue, create`},
		{"until without text", "start:\nuntil", `expected a part of the step's text`},
		{"relative znode path", "start:\nwrite znode admin x", `expected the path of a znode (it begins with /`},
		{"unclosed quote", "start:\nwrite znode /a \"x", `expected text between two "`},

		// Expectations.
		{"malformed partition", "start:\nexpect partition orders 0 Online", `expected a partition (`},
		{
			"misspelled state",
			"start:\nexpect partition orders-0 Onlin",
			`"Onlin" is not understood: expected New, Online, Offline or NonExistent`,
		},
		{"partition with a leading zero", "start:\nexpect leader orders-00 1", `it is written orders-0`},
		{
			"unknown reason for waiting",
			"start:\nexpect deletion a waiting because it",
			`expected offline-replica, reassignment-in-progress or replica-deletion-failed`,
		},

		// Faults.
		{
			"fault that returns OK",
			"start:\nfault write /x answers OK",
			`expected NONODE, NODEEXISTS, BADVERSION, NOTEMPTY or NOAUTH`,
		},
		{"malformed ordinal", "start:\nfault 2th write /x fence fails", `"2th" is not understood`},
		{
			"request that is always lost",
			"start:\nfault every write /x lost before",
			`a request that is lost every time is retried forever; say which time`,
		},
		{"fenced read", "start:\nfault read /x fence fails", `only writes are fenced`},
		{
			"action that a fault can't take",
			"start:\nfault step x do shut down broker 1",
			`"shut" is not understood: expected kill, fail, cut`,
		},
		{
			"unknown fault effect",
			"start:\nfault StopReplica to broker 1 dropped",
			`"dropped" is not understood: expected do`,
		},
		{"fault with error NONE", "start:\nfault StopReplica answered by broker 1 error NONE", `which NONE is not`},

		// The text as a whole.
		{"control character", "title a\x1b[2J", `expected printable UTF-8 text`},
		{"replaced byte in a statement", "topic a\ufffd", `expected printable UTF-8 text`},
		{"invalid UTF-8", "title a\xff", `expected printable UTF-8 text`},
		{"empty text", "", `x:1:1: the line ends here: expected a scenario, but the text is empty`},
		{"only a BOM and a comment", "\ufeff# only this\n", `the text is empty`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := Parse("x", tt.text)

			if _, ok := errors.AsType[*ParseError](err); !ok {
				t.Fatalf("Parse(%q): got %v, want a ParseError", tt.text, err)
			}
			if !strings.Contains(err.Error(), tt.want) {
				t.Errorf("Parse(%q):\n got %v\nwant %s", tt.text, err, tt.want)
			}
		})
	}
}
