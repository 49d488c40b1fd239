/* The mark that qf-hook leaves in the metadata of a VM that comes by migration. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "descriptors.h"
#include "hook.h"

static const char mark[] = "<qf:arrival xmlns:qf=\"urn:quorumfence:hook:1\" reservation=\"";

struct tag {
    const char *start; /* its '<' */
    const char *end;   /* behind its '>' */
};

static bool begins(const char *at, const char *text) {
    return strncmp(at, text, strlen(text)) == 0;
}

static bool closes(const struct tag *tag) {
    return tag->start[1] == '/';
}

static bool is_empty(const struct tag *tag) {
    return tag->end[-2] == '/';
}

/* The next tag from at on, which may be NULL. Comments, CDATA and processing instructions hold none. */
static bool next_tag(const char *at, struct tag *tag) {
    while (at != NULL && (at = strchr(at, '<')) != NULL) {
        const char *until =
            begins(at, "<!--") ? "-->" : begins(at, "<![CDATA[") ? "]]>" : begins(at, "<?") ? "?>" : NULL;
        if (until == NULL)
            break;
        at = strstr(at, until);
    }
    tag->start = at;
    while (at != NULL && (at = strpbrk(at, "\"'>")) != NULL) {
        if (*at == '>') {
            tag->end = at + 1;
            return true;
        }
        at = strchr(at + 1, *at); /* an attribute's value may hold a '>' */
        at = at == NULL ? NULL : at + 1;
    }
    return false;
}

/* Behind the element that this tag opens; NULL if it does not end. */
static const char *element_end(const struct tag *open) {
    struct tag tag = *open;
    for (int depth = is_empty(open) ? 0 : 1; depth > 0; depth += closes(&tag) ? -1 : is_empty(&tag) ? 0 : 1)
        if (!next_tag(tag.end, &tag))
            return NULL;
    return tag.end;
}

/* The next element from at on, among the children of the one that at lies in. */
static bool next_child(const char *at, struct tag *child) {
    return next_tag(at, child) && !closes(child);
}

/* A child of the domain itself, given as "<name": deeper elements may have the same name. */
static bool domain_child(const char *xml, const char *name, struct tag *child) {
    struct tag domain;
    if (!next_child(xml, &domain))
        return false;
    for (const char *at = domain.end; next_child(at, child); at = element_end(child))
        if (begins(child->start, name) && strchr("/> \t\r\n", child->start[strlen(name)]) != NULL)
            return true;
    return false;
}

/* The next mark from at on, among the children of the metadata. */
static bool next_mark(const char *at, struct tag *found) {
    for (; next_child(at, found); at = element_end(found))
        if (begins(found->start, mark) && is_empty(found))
            return true;
    return false;
}

uint64_t mark_read(const char *xml) {
    char word[24];
    uint64_t number = 0;
    struct tag metadata;
    struct tag found;
    if (!domain_child(xml, "<metadata", &metadata) || is_empty(&metadata) || !next_mark(metadata.end, &found))
        return 0;
    const char *at = found.start + sizeof mark - 1;
    size_t digits = strspn(at, "0123456789");
    if (digits == 0 || digits >= sizeof word || at[digits] != '"')
        return 0;
    memcpy(word, at, digits);
    word[digits] = '\0';
    return word_number(word, &number) ? number : 0;
}

static bool write_span(int fd, const char *from, const char *to) {
    return write_whole(fd, from, (size_t)(to - from));
}

/* The XML up to at, and the mark between two texts. */
static bool write_head(int fd, const char *xml, const char *at, const char *before, uint64_t reservation,
                       const char *after) {
    char text[200];
    (void)snprintf(text, sizeof text, "%s\n    %s%" PRIu64 "\"/>%s", before, mark, reservation, after);
    return write_span(fd, xml, at) && write_whole(fd, text, strlen(text));
}

bool mark_write(int fd, const char *xml, uint64_t reservation) {
    static const char close_tag[] = "\n  </metadata>";
    struct tag tag;
    const char *rest = NULL;
    bool written = false;
    if (!domain_child(xml, "<metadata", &tag)) {
        rest = domain_child(xml, "<uuid", &tag) ? element_end(&tag) : NULL;
        written = rest != NULL && write_head(fd, xml, rest, "\n  <metadata>", reservation, close_tag);
    } else if (is_empty(&tag)) {
        rest = tag.end;
        /* Without its last slash, a malformed tag with two would still be empty, and the mark would lie outside. */
        written = rest[-3] != '/' && write_head(fd, xml, rest - 2, ">", reservation, close_tag);
    } else {
        rest = tag.end;
        written = write_head(fd, xml, rest, "", reservation, "");
        for (; written && next_mark(rest, &tag); rest = tag.end) /* those of earlier migrations are left out */
            written = write_span(fd, rest, tag.start);
    }
    return written && write_whole(fd, rest, strlen(rest));
}
