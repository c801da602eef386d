package kerberos

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/keytab"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// A Login specifies a Kerberos principal and where to find its credentials. If both UseCache and
// UseKeytab are set, the keytab is used when the cache has no valid ticket. The files are reread
// whenever they are needed, so a rotated key or a fresh kinit takes effect without a restart.
type Login struct {
	Config    *Config
	Principal string // "" for that of the ticket cache
	UseKeytab bool
	Keytab    string // "" for the default
	UseCache  bool
	Cache     string // as KRB5CCNAME has it; "" for the default
}

func (l Login) principal() Principal {
	p := ParsePrincipal(l.Principal)
	if p.Name != "" {
		p.Realm = cmp.Or(p.Realm, l.Config.DefaultRealm())
	}
	return p
}

// String describes the login's principal and its keytab or ticket cache.
func (l Login) String() string {
	var files []string
	if l.UseCache {
		files = append(files, "the ticket cache "+l.cacheName())
	}
	if l.UseKeytab {
		files = append(files, "the keytab "+l.keytabName())
	}
	who := l.principal()
	if who.Name == "" && l.UseCache {
		if tgt, _ := l.readCache(); tgt != nil {
			who = tgt.client
		}
	}
	return cmp.Or(who.String(), "an unknown principal") + " with " + strings.Join(files, " or ")
}

func (l Login) keytabName() string {
	return strings.TrimPrefix(cmp.Or(l.Keytab, l.Config.defaultKeytab, "/etc/krb5.keytab"), "FILE:")
}

// anyPrincipal lets a listener accept logins for every principal of its keytab.
const anyPrincipal = "*"

// readKeytab returns the keys of the principal.
func (l Login) readKeytab() (*keytab.Keytab, error) {
	data, err := userfile.ReadBytes(l.keytabName())
	if err != nil {
		return nil, fmt.Errorf("cannot read the keytab: %w", err)
	}
	all := keytab.New()
	if catchPanic(func() error { return all.Unmarshal(data) }) != nil || len(all.Entries) == 0 { // gokrb5's error contains the keys
		return nil, errors.New("that file is not a keytab, or it is empty or damaged")
	}
	if l.Principal == anyPrincipal {
		return all, nil
	}
	own, who := keytab.New(), l.principal()
	var others []string
	for _, e := range all.Entries {
		if name := e.Principal.String(); name == who.String() {
			own.Entries = append(own.Entries, e)
		} else if !slices.Contains(others, name) {
			others = append(others, name)
		}
	}
	if len(own.Entries) == 0 {
		return nil, fmt.Errorf("the keytab only has keys for %s: name one of them as the principal", model.FirstOf(others, 3, ", "))
	}
	return own, nil
}

// cacheName prefers a file, as Java does, to a default of krb5.conf that can't be read.
func (l Login) cacheName() string {
	uid := strconv.Itoa(os.Getuid())
	byDefault := strings.NewReplacer("%{uid}", uid, "%{euid}", uid, "%{TEMP}", os.TempDir()).Replace(l.Config.defaultCache)
	if byDefault == "" || cacheType(byDefault) != "" {
		byDefault = standardCacheFile()
	}
	return strings.TrimPrefix(cmp.Or(l.Cache, byDefault), "FILE:")
}

func standardCacheFile() string {
	if uid := os.Getuid(); uid >= 0 {
		return "/tmp/krb5cc_" + strconv.Itoa(uid)
	}
	return filepath.Join(os.Getenv("USERPROFILE"), "krb5cc_"+os.Getenv("USERNAME")) // Windows
}

// cacheType is "" for a cache in a file, and otherwise a word such as KEYRING.
func cacheType(name string) string {
	kind, _, typed := strings.Cut(name, ":")
	if typed && slices.Contains([]string{"KEYRING", "KCM", "DIR", "API", "MSLSA", "MEMORY"}, kind) {
		return kind
	}
	return ""
}

// kinitCommand is the command that fills the ticket cache.
func (l Login) kinitCommand(who Principal) string {
	return "kinit -c " + model.QuoteTopic("FILE:"+l.cacheName()) + " " + cmp.Or(who.String(), "PRINCIPAL")
}

// readCache returns the ticket-granting ticket in the cache, also if it has expired.
func (l Login) readCache() (*ticket, error) {
	name, want := l.cacheName(), l.principal()
	if kind := cacheType(name); kind != "" {
		return nil, fmt.Errorf("a ticket cache of the type %s is not supported, only a file. Run: export KRB5CCNAME=FILE:%s; kinit %s", kind, standardCacheFile(), cmp.Or(want.String(), "PRINCIPAL"))
	}
	data, err := userfile.ReadBytes(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read the ticket cache: %w", err)
	}
	var cache credentials.CCache
	if catchPanic(func() error { return cache.Unmarshal(slices.Clip(data)) }) != nil {
		return nil, fmt.Errorf("there is no ticket. Run: %s", l.kinitCommand(want))
	}
	who := Principal{cache.GetClientPrincipalName().PrincipalNameString(), cache.GetClientRealm()}
	if want.Name != "" && (want.Name != who.Name || want.Realm != "" && want.Realm != who.Realm) {
		return nil, fmt.Errorf("the tickets there are those of %s. Run: %s", who, l.kinitCommand(want))
	}
	entry, found := cache.GetEntry(tgsPrincipal(who.Realm, who.Realm).wireName())
	tgt := &ticket{client: who, key: entry.Key, end: entry.EndTime, renewTill: entry.RenewTill}
	if !found || catchPanic(func() error { return tgt.Unmarshal(entry.Ticket) }) != nil {
		return nil, fmt.Errorf("there is no ticket. Run: %s", l.kinitCommand(who))
	}
	return tgt, nil
}

// catchPanic turns a panic into an error. gokrb5 does not check the lengths in what it decodes.
func catchPanic(decode func() error) (err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("the data is damaged")
		}
	}()
	return decode()
}
