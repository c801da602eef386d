package jaas

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

const scram = "org.apache.kafka.common.security.scram.ScramLoginModule"

func TestAnEntry(t *testing.T) {
	e, err := ParseEntry(scram+" required\n username=alice password=\"a;b\\\"=c \\\\\" tokenauth='false';", "here")
	if want := map[string]string{"username": "alice", "password": `a;b"=c \`, "tokenauth": "false"}; err != nil || !e.Is("ScramLoginModule") || !maps.Equal(e.Options, want) {
		t.Errorf("read: %v %q, error %v", e, e.Options, err)
	}
	if s := fmt.Sprintf("%v %+v %#v", e, e, e); strings.Contains(s, "a;b") {
		t.Errorf("a password is printed: %s", s)
	}
	for text, want := range map[string]string{
		"":                                          "CLASS required",
		scram + " needed a=b;":                      "after the class there must be a flag",
		scram + ` required password="hush;`:         "not closed",
		scram + ` required password="hush"`:         "semicolon",
		scram + ` required password hush;`:          "not KEY",
		scram + ` required password=“hush”;`:        "typographic",
		scram + ` required a=hush; b required x=y;`: "something after the first semicolon",
	} {
		if _, err := ParseEntry(text, ""); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%q: error %v, want %q", text, err, want)
		}
	}
}

func TestAFile(t *testing.T) {
	f, err := ParseFile(`/* Client { old required; }; */
inside.KafkaServer{ a.Krb5LoginModule required useKeyTab=TRUE// why
    keyTab="${keys}/kafka.keytab" principal=kafka/h@R;
  b.PlainLoginModule optional user_ann="x//y/*${z}" user_bob="";
};
Client { };`, "k.jaas", Properties{"keys": "/etc"})
	server := f["inside.KafkaServer"]
	if err != nil || len(f) != 2 || len(server) != 2 {
		t.Fatalf("%v, %v", f, err)
	}
	if e := server[0]; !e.On("useKeyTab") || e.Options["keyTab"] != "/etc/kafka.keytab" || e.Options["principal"] != "kafka/h@R" || e.Origin != "section inside.KafkaServer of k.jaas" {
		t.Errorf("%q in %s", e.Options, e.Origin)
	}
	if got := server[1].Options; !maps.Equal(got, map[string]string{"user_ann": "x//y/*${z}", "user_bob": ""}) {
		t.Errorf("%q", got)
	}
	for text, want := range map[string]string{
		"\npassword=hush": "line 2: a section must begin here",
		"Client {\n a required\n password=hush\n};":    "line 3: the semicolon",
		"Client {\n a required password=hush;":         "line 2: the section Client does not end",
		"Client {};\nClient {};":                       "line 2: the section Client appears twice",
		"/*\n*/\n# hush\nClient {};":                   "line 3: a comment begins with //",
		"Client {\n a required password=\"hush;\n};\"": "line 2: a quotation mark is not closed",
		"Client {}; /* hush":                           "line 1: a comment is not closed",
	} {
		if _, err := ParseFile(text, "", nil); err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%q: error %v, want %q", text, err, want)
		}
	}
}

func TestTheFileInKafkaOpts(t *testing.T) {
	const option = " -Djava.security.auth.login.config="
	for options, want := range map[string]string{
		"-Xmx1g":                             "",
		"-Xmx1g" + option + "/a -Dx":         "/a",
		option + "/a\n" + option + "=/b":     "/b",
		option + `"file:///a"`:               "/a",
		option + "${conf}/a -Dconf=/etc/xyz": "/etc/xyz/a",
	} {
		if got := ParseOptions(options).FileName(); got != want {
			t.Errorf("%q: %q, want %q", options, got, want)
		}
	}
}
