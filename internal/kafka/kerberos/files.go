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

	"kstate/internal/util/shell"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
)

// A Login specifies a Kerberos principal and where to find its credentials. If both UseCache and
// UseKeytab are set, the keytab is used when the cache has no valid ticket. The files are reread
// whenever they are needed, so a rotated key or a fresh kinit takes effect without a restart.
type Login struct {
	Config    *Config
	Principal string // "" for the principal of the ticket cache

	UseKeytab bool
	Keytab    string // "" for the default

	UseCache bool
	Cache    string // in the format of KRB5CCNAME; "" for the default
}

// principal parses l.Principal, adding the default realm if it has none.
func (l Login) principal() Principal {
	p := ParsePrincipal(l.Principal)
	if p.Name != "" {
		p.Realm = cmp.Or(p.Realm, l.Config.DefaultRealm())
	}
	return p
}

// effectivePrincipal is like principal, but falls back on the one in the ticket cache.
func (l Login) effectivePrincipal() Principal {
	principal := l.principal()
	if principal.Name == "" && l.UseCache {
		if tgt, _ := l.readCache(); tgt != nil {
			principal = tgt.client
		}
	}
	return principal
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

	return cmp.Or(l.effectivePrincipal().String(), "an unknown principal") + " with " + strings.Join(files, " or ")
}

func (l Login) keytabName() string {
	return strings.TrimPrefix(cmp.Or(l.Keytab, l.Config.defaultKeytab, "/etc/krb5.keytab"), "FILE:")
}

// anyPrincipal lets a listener accept logins for every principal of its keytab.
const anyPrincipal = "*"

// readKeytab returns the keytab's entries for the login's principal.
func (l Login) readKeytab() (*keytab.Keytab, error) {
	data, err := userfile.ReadBytes(l.keytabName())
	if err != nil {
		return nil, fmt.Errorf("cannot read the keytab: %w", err)
	}

	// gokrb5's error must not be passed on, because it contains the keys.
	all := keytab.New()
	err = catchPanic(func() error { return all.Unmarshal(data) })
	if err != nil || len(all.Entries) == 0 {
		return nil, errors.New("that file is not a keytab, or it is empty or damaged")
	}
	if l.Principal == anyPrincipal {
		return all, nil
	}

	wanted := l.principal().String()
	own := keytab.New()
	var others []string
	for _, e := range all.Entries {
		name := e.Principal.String()
		if name == wanted {
			own.Entries = append(own.Entries, e)
		} else if !slices.Contains(others, name) {
			others = append(others, name)
		}
	}
	if len(own.Entries) == 0 {
		const maxListed = 3
		return nil, fmt.Errorf("the keytab only has keys for %s: name one of them as the principal",
			text.FirstOf(others, maxListed, ", "))
	}
	return own, nil
}

// cacheName returns the name of the ticket cache. If the default in krb5.conf is not a file, and so
// can't be read, the standard file is the default, as it is in Java.
func (l Login) cacheName() string {
	uid := strconv.Itoa(os.Getuid())
	parameters := strings.NewReplacer("%{uid}", uid, "%{euid}", uid, "%{TEMP}", os.TempDir())
	defaultName := parameters.Replace(l.Config.defaultCache)
	if _, unsupported := unsupportedCacheType(defaultName); defaultName == "" || unsupported {
		defaultName = standardCacheFile()
	}
	return strings.TrimPrefix(cmp.Or(l.Cache, defaultName), "FILE:")
}

func standardCacheFile() string {
	if uid := os.Getuid(); uid >= 0 {
		return "/tmp/krb5cc_" + strconv.Itoa(uid)
	}
	return filepath.Join(os.Getenv("USERPROFILE"), "krb5cc_"+os.Getenv("USERNAME")) // Windows
}

// unsupportedCacheType returns the type of a cache that is not a file, such as KEYRING for
// "KEYRING:persistent:1000". It returns false for a file.
func unsupportedCacheType(name string) (kind string, ok bool) {
	kind, _, hasType := strings.Cut(name, ":")
	if hasType && slices.Contains([]string{"KEYRING", "KCM", "DIR", "API", "MSLSA", "MEMORY"}, kind) {
		return kind, true
	}
	return "", false
}

// kinitCommand returns the shell command that puts a ticket for p into the login's cache.
func (l Login) kinitCommand(p Principal) string {
	return "kinit -c " + shell.Quote("FILE:"+l.cacheName()) + " " + cmp.Or(p.String(), "PRINCIPAL")
}

// readCache returns the ticket-granting ticket in the cache, even if it has expired.
func (l Login) readCache() (*ticket, error) {
	name := l.cacheName()
	wanted := l.principal()
	if kind, unsupported := unsupportedCacheType(name); unsupported {
		return nil, fmt.Errorf("a ticket cache of the type %s is not supported, only a file. Run: export KRB5CCNAME=FILE:%s; kinit %s",
			kind, standardCacheFile(), cmp.Or(wanted.String(), "PRINCIPAL"))
	}

	// A missing file is treated like an empty or damaged one, because kinit is the remedy for all.
	data, err := userfile.ReadBytes(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read the ticket cache: %w", err)
	}
	var cache credentials.CCache
	if catchPanic(func() error { return cache.Unmarshal(slices.Clip(data)) }) != nil {
		return nil, fmt.Errorf("there is no ticket. Run: %s", l.kinitCommand(wanted))
	}

	owner := Principal{Name: cache.GetClientPrincipalName().PrincipalNameString(), Realm: cache.GetClientRealm()}
	realmDiffers := wanted.Realm != "" && wanted.Realm != owner.Realm
	if wanted.Name != "" && (wanted.Name != owner.Name || realmDiffers) {
		return nil, fmt.Errorf("the tickets there are those of %s. Run: %s", owner, l.kinitCommand(wanted))
	}

	entry, found := cache.GetEntry(tgsPrincipal(owner.Realm, owner.Realm).wireName())
	tgt := &ticket{client: owner, key: entry.Key, expiresAt: entry.EndTime, renewTill: entry.RenewTill}
	if !found || catchPanic(func() error { return tgt.Unmarshal(entry.Ticket) }) != nil {
		return nil, fmt.Errorf("there is no ticket. Run: %s", l.kinitCommand(owner))
	}
	return tgt, nil
}

// catchPanic calls decode and turns a panic into an error. gokrb5 panics on damaged input, because
// it doesn't check the lengths in what it decodes.
func catchPanic(decode func() error) (err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("the data is damaged")
		}
	}()
	return decode()
}
