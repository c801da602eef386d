package kerberos

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/userfile"
)

// A configReader parses krb5.conf files in MIT Kerberos format. A file has sections of settings,
// which may be nested in braces, and may include other files:
//
//	includedir /etc/krb5.conf.d
//	[libdefaults]
//		default_realm = EXAMPLE.COM
//	[realms]
//		EXAMPLE.COM = {
//			kdc = kdc1.example.com
//		}
//
// The values of kdc and of capaths accumulate. For any other repeated setting, the first value wins.
type configReader struct {
	*Config
	seenFiles    map[string]bool
	seenSettings map[sectionKey]bool
}

// A sectionKey identifies a setting that is not in braces.
type sectionKey struct{ section, key string }

// readFile applies the settings in a file, unless the file has been read before.
func (r configReader) readFile(name string) error {
	if r.seenFiles[name] {
		return nil
	}
	r.seenFiles[name] = true

	text, err := userfile.ReadFile(name)
	if err != nil {
		return fmt.Errorf("cannot read the Kerberos configuration %s: %w", name, err)
	}

	// path holds the section and the key of each open brace, such as ["realms", "EXAMPLE.COM"].
	var path []string
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}

		key, value, isAssignment := strings.Cut(line, "=")
		key = strings.TrimSpace(key)
		value = strings.TrimSpace(value)
		if err := userfile.CheckValue(usedPart(key, value)); err != nil {
			return fmt.Errorf("line %d of the Kerberos configuration %s: %w", i+1, name, err)
		}

		switch {
		case line[0] == '[':
			section, _, _ := strings.Cut(line[1:], "]")
			path = []string{section}
		case line[0] == '}' && len(path) > 1:
			path = path[:len(path)-1]
		case !isAssignment:
			if err := r.include(line); err != nil {
				return err
			}
		case value == "" || value[0] == '{': // the brace may be on the next line
			path = append(path, key)
		default:
			// Only the first word counts, without quotes and without the * that marks it as final.
			firstWord := strings.Fields(value)[0]
			r.set(path, key, strings.Trim(firstWord, `"*`))
		}
	}
	return nil
}

// namingKeys are the settings whose values kstate uses as the name of a realm, a host or a file.
var namingKeys = []string{"default_realm", "kdc", "default_ccache_name", "default_keytab_name"}

// usedPart returns the part of a line that must be readable. That excludes remarks after a value or a
// section's name, and the values of the many settings that kstate ignores.
func usedPart(key, value string) string {
	if words := strings.Fields(value); len(words) > 0 && slices.Contains(namingKeys, key) {
		return words[0]
	}
	if remark := strings.IndexAny(key, "#;"); remark >= 0 {
		return key[:remark]
	}
	return key
}

// includedName matches the files that includedir reads, such as "site" and "site.conf". It excludes
// hidden files and backups such as "site.conf~".
var includedName = regexp.MustCompile(`^([\w-]+|[^.].*\.conf)$`)

// include follows an include or includedir directive. It ignores any other line.
func (r configReader) include(line string) error {
	directive := strings.Fields(line)[0]
	name := strings.TrimSpace(line[len(directive):])
	switch directive {
	case "include":
		return r.readFile(name)
	case "includedir":
		return r.readDir(name)
	}
	return nil
}

func (r configReader) readDir(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("cannot read the Kerberos configuration: %w", err)
	}

	for _, e := range entries {
		if e.IsDir() || !includedName.MatchString(e.Name()) {
			continue
		}
		if err := r.readFile(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// set applies a setting that was found at path. It ignores the settings that kstate doesn't need.
func (r configReader) set(path []string, key, value string) {
	switch len(path) {
	case 1:
		r.setInSection(path[0], key, value)
	case 2:
		r.setInRealm(path[0], path[1], key, value)
	}
}

// setInRealm applies a setting from the braces after a realm's name.
func (r configReader) setInRealm(section, realm, key, value string) {
	switch {
	case section == "realms" && key == "kdc":
		r.addKDC(realm, value)
	case section == "capaths":
		pair := realmPair{client: realm, service: key}
		r.capaths[pair] = append(r.capaths[pair], value)
	}
}

// setInSection applies a setting that is not in braces, unless it has appeared before.
func (r configReader) setInSection(section, key, value string) {
	setting := sectionKey{section, key}
	if r.seenSettings[setting] {
		return
	}
	r.seenSettings[setting] = true

	switch section {
	case "libdefaults":
		r.setLibDefault(key, value)
	case "domain_realm":
		host := strings.ToLower(key)
		r.krb5.DomainRealm[host] = value

		// An entry for example.com also covers .example.com, unless that has its own.
		if domain := "." + host; r.krb5.DomainRealm[domain] == "" {
			r.krb5.DomainRealm[domain] = value
		}
	}
}

// setLibDefault applies a setting from the libdefaults section.
func (r configReader) setLibDefault(key, value string) {
	defaults := &r.krb5.LibDefaults
	switch key {
	case "default_realm":
		defaults.DefaultRealm = value
	case "dns_lookup_kdc":
		off := slices.Contains([]string{"false", "no", "n", "off", "0"}, strings.ToLower(value))
		defaults.DNSLookupKDC = !off
	case "udp_preference_limit":
		if n, err := strconv.Atoi(value); err == nil {
			defaults.UDPPreferenceLimit = max(n, 1) // with 1, every message tries TCP first
		}
	case "default_ccache_name":
		r.defaultCache = value
	case "default_keytab_name":
		r.defaultKeytab = value
	}
}
