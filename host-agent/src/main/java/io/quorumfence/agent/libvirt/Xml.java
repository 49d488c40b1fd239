package io.quorumfence.agent.libvirt;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.w3c.dom.ls.DOMImplementationLS;
import org.w3c.dom.ls.LSSerializer;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** Reads and prints libvirt's XML. Any thread, but a parsed document is for one thread at a time. */
public final class Xml {
    /** A new parser costs more than parsing a definition, and every start of a VM waits for one. */
    private static final Queue<DocumentBuilder> IDLE = new ArrayBlockingQueue<>(4);

    private Xml() {}

    /** The parser's own message is dropped, because it may quote a secret. */
    public static Element parse(String xml) throws IOException {
        try {
            DocumentBuilder idle = IDLE.poll();
            DocumentBuilder parser = idle == null ? newParser() : idle;
            Element root = parser.parse(new InputSource(new StringReader(xml))).getDocumentElement();
            IDLE.offer(parser);
            return root;
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("libvirt's XML is not well-formed", e);
        }
    }

    /** Empty if the file cannot be named, read or parsed. */
    public static Optional<Element> read(Path directory, String file) {
        try {
            return Optional.of(parse(Files.readString(directory.resolve(file))));
        } catch (IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    private static DocumentBuilder newParser() throws ParserConfigurationException {
        DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
        factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
        // Java 25's default limits refuse metadata that libvirt accepts. Without a doctype, no entity can expand.
        factory.setAttribute("jdk.xml.elementAttributeLimit", "10000");
        factory.setAttribute("jdk.xml.maxElementDepth", "0");
        factory.setAttribute("jdk.xml.maxGeneralEntitySizeLimit", "0");
        factory.setAttribute("jdk.xml.totalEntitySizeLimit", "0");
        DocumentBuilder parser = factory.newDocumentBuilder();
        parser.setErrorHandler(new DefaultHandler());
        return parser;
    }

    public static String print(Element element) {
        LSSerializer printer =
                ((DOMImplementationLS) element.getOwnerDocument().getImplementation()).createLSSerializer();
        printer.getDomConfig().setParameter("xml-declaration", false);
        return printer.writeToString(element);
    }

    /** The elements at this path below the parent. */
    public static Stream<Element> all(Element parent, String... path) {
        Stream<Element> found = Stream.of(parent);
        for (String name : path) {
            found = found.flatMap(Xml::children)
                    .filter(child -> child.getTagName().equals(name));
        }
        return found;
    }

    public static Optional<Element> first(Element parent, String... path) {
        return all(parent, path).findFirst();
    }

    /** Empty if there is no such element. */
    public static String text(Element parent, String... path) {
        return first(parent, path).map(Element::getTextContent).orElse("");
    }

    /** Empty if there is no such child or attribute. */
    public static String attribute(Element parent, String child, String name) {
        return first(parent, child).map(found -> found.getAttribute(name)).orElse("");
    }

    public static Stream<Element> children(Element parent) {
        return elements(parent.getChildNodes());
    }

    public static Stream<Element> elements(NodeList nodes) {
        return IntStream.range(0, nodes.getLength())
                .mapToObj(nodes::item)
                .filter(Element.class::isInstance)
                .map(Element.class::cast);
    }
}
