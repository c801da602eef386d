package jaas

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

// In these tests, "hush" is a password, which must not appear in any error.

const scramModule = "org.apache.kafka.common.security.scram.ScramLoginModule"

func TestParseEntry(t *testing.T) {
	const text = scramModule + ` required
 username=alice password="a;b\"=c \\" tokenauth='false';`

	entry, err := ParseEntry(text, "here")
	if err != nil {
		t.Fatal(err)
	}

	if !entry.Is("ScramLoginModule") {
		t.Errorf("got entry %v, want a ScramLoginModule", entry)
	}
	want := map[string]string{"username": "alice", "password": `a;b"=c \`, "tokenauth": "false"}
	if !maps.Equal(entry.Options, want) {
		t.Errorf("got options %q, want %q", entry.Options, want)
	}
	if printed := fmt.Sprintf("%v %+v %#v", entry, entry, entry); strings.Contains(printed, "a;b") {
		t.Errorf("printing the entry reveals its password: %s", printed)
	}
}

func TestParseEntryErrors(t *testing.T) {
	tests := []struct{ text, wantErr string }{
		{"", "CLASS required"},
		{scramModule + " needed a=b;", "after the class there must be a flag"},
		{scramModule + ` required password="hush;`, "not closed"},
		{scramModule + ` required password="hush"`, "semicolon"},
		{scramModule + ` required password hush;`, "not KEY"},
		{scramModule + ` required password=“hush”;`, "typographic"},
		{scramModule + ` required a=hush; b required x=y;`, "something after the first semicolon"},
	}
	for _, tt := range tests {
		_, err := ParseEntry(tt.text, "")
		if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("ParseEntry(%q): got error %v, want one containing %q", tt.text, err, tt.wantErr)
		} else if strings.Contains(err.Error(), "hush") {
			t.Errorf("ParseEntry(%q): error reveals the password: %v", tt.text, err)
		}
	}
}

func TestParseFile(t *testing.T) {
	const text = `/* Client { old required; }; */
inside.KafkaServer{ a.Krb5LoginModule required useKeyTab=TRUE// why
    keyTab="${keys}/kafka.keytab" principal=kafka/h@R;
  b.PlainLoginModule optional user_ann="x//y/*${z}" user_bob="";
};
Client { };`

	file, err := ParseFile(text, "k.jaas", Properties{"keys": "/etc"})
	if err != nil {
		t.Fatal(err)
	}
	if len(file) != 2 {
		t.Fatalf("got sections %v, want 2", file)
	}
	entries := file["inside.KafkaServer"]
	if len(entries) != 2 {
		t.Fatalf("got entries %v in inside.KafkaServer, want 2", entries)
	}

	// The first entry has a comment right after a value, and refers to a known property.
	kerberos := entries[0]
	if !kerberos.On("useKeyTab") {
		t.Error(`On("useKeyTab") = false, want true`)
	}
	if got, want := kerberos.Options["keyTab"], "/etc/kafka.keytab"; got != want {
		t.Errorf("keyTab = %q, want %q", got, want)
	}
	if got, want := kerberos.Options["principal"], "kafka/h@R"; got != want {
		t.Errorf("principal = %q, want %q", got, want)
	}
	if got, want := kerberos.Origin, "section inside.KafkaServer of k.jaas"; got != want {
		t.Errorf("Origin = %q, want %q", got, want)
	}

	// In the second, quoted comment markers and an unknown property are kept as they are.
	want := map[string]string{"user_ann": "x//y/*${z}", "user_bob": ""}
	if got := entries[1].Options; !maps.Equal(got, want) {
		t.Errorf("got PLAIN options %q, want %q", got, want)
	}
}

func TestParseFileErrors(t *testing.T) {
	tests := []struct{ text, wantPrefix string }{
		{"\npassword=hush", "line 2: a section must begin here"},
		{"Client {\n a required\n password=hush\n};", "line 3: the semicolon"},
		{"Client {\n a required password=hush;", "line 2: the section Client does not end"},
		{"Client {};\nClient {};", "line 2: the section Client appears twice"},
		{"/*\n*/\n# hush\nClient {};", "line 3: a comment begins with //"},
		{"Client {\n a required password=\"hush;\n};\"", "line 2: a quotation mark is not closed"},
		{"Client {}; /* hush", "line 1: a comment is not closed"},
	}
	for _, tt := range tests {
		_, err := ParseFile(tt.text, "", nil)
		if err == nil || !strings.HasPrefix(err.Error(), tt.wantPrefix) {
			t.Errorf("ParseFile(%q): got error %v, want one starting with %q", tt.text, err, tt.wantPrefix)
		} else if strings.Contains(err.Error(), "hush") {
			t.Errorf("ParseFile(%q): error reveals the password: %v", tt.text, err)
		}
	}
}

func TestFileNameFromKafkaOpts(t *testing.T) {
	const option = " -Djava.security.auth.login.config="
	tests := []struct{ name, kafkaOpts, want string }{
		{"no file", "-Xmx1g", ""},
		{"among other options", "-Xmx1g" + option + "/a -Dx", "/a"},
		{"last option wins, with a doubled equals sign", option + "/a\n" + option + "=/b", "/b"},
		{"quoted URL", option + `"file:///a"`, "/a"},
		{"reference to a property", option + "${conf}/a -Dconf=/etc/xyz", "/etc/xyz/a"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := ParseOptions(tt.kafkaOpts).FileName(); got != tt.want {
				t.Errorf("ParseOptions(%q).FileName() = %q, want %q", tt.kafkaOpts, got, tt.want)
			}
		})
	}
}

func TestCheckNamesBackslashesInPaths(t *testing.T) {
	wantErrByOption := map[string]bool{
		`keyTab="C:\bob\a.keytab"`:   true,
		`ticketCache="C:\bob\cache"`: true,
		`keyTab="C:\\bob\\a.keytab"`: false,
		`password="a\b"`:             false,
	}
	for option, wantErr := range wantErrByOption {
		entry, err := ParseEntry("Module required "+option+";", "")
		if err != nil {
			t.Fatal(err)
		}

		if err := entry.Check("keyTab", "ticketCache", "password"); (err != nil) != wantErr {
			t.Errorf("%s: got the error %v, want one: %t", option, err, wantErr)
		}
	}
}
