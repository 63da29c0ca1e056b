<?xml version="1.0" encoding="UTF-8"?>
<{{ root }} xmlns="urn:oasis:names:specification:ubl:schema:xsd:{{ root }}-2"
  xmlns:cac="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
  xmlns:cbc="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
  <cbc:CustomizationID>urn:cen.eu:en16931:2017</cbc:CustomizationID>
  <cbc:ID>{{ invoice.number }}</cbc:ID>
  <cbc:IssueDate>{{ issued_on }}</cbc:IssueDate>
  <cbc:{{ root }}TypeCode>{{ type_code }}</cbc:{{ root }}TypeCode>
  <cbc:DocumentCurrencyCode>{{ invoice.currency.as_str() }}</cbc:DocumentCurrencyCode>
  {#- UBL needs the number of the buyer's own order here, which the shop does not know. #}
  <cac:OrderReference>
    <cbc:ID>NA</cbc:ID>
    <cbc:SalesOrderID>{{ invoice.order }}</cbc:SalesOrderID>
  </cac:OrderReference>
  {%- if let Some(number) = invoice.corrects %}
  <cac:BillingReference>
    <cac:InvoiceDocumentReference><cbc:ID>{{ number }}</cbc:ID></cac:InvoiceDocumentReference>
  </cac:BillingReference>
  {%- endif %}
  {%- for party in parties %}
  <cac:{{ party.element }}>
    <cac:Party>
      <cac:PostalAddress>
        <cbc:StreetName>{{ party.address[0] }}</cbc:StreetName>
        {%- if !party.address[1].is_empty() %}
        <cbc:AdditionalStreetName>{{ party.address[1] }}</cbc:AdditionalStreetName>
        {%- endif %}
        {%- if !party.address[2].is_empty() %}
        <cac:AddressLine><cbc:Line>{{ party.address[2] }}</cbc:Line></cac:AddressLine>
        {%- endif %}
        <cac:Country><cbc:IdentificationCode>{{ party.country }}</cbc:IdentificationCode></cac:Country>
      </cac:PostalAddress>
      {%- if let Some(id) = party.vat_id %}
      <cac:PartyTaxScheme>
        <cbc:CompanyID>{{ id }}</cbc:CompanyID>
        <cac:TaxScheme><cbc:ID>VAT</cbc:ID></cac:TaxScheme>
      </cac:PartyTaxScheme>
      {%- endif %}
      <cac:PartyLegalEntity><cbc:RegistrationName>{{ party.name }}</cbc:RegistrationName></cac:PartyLegalEntity>
    </cac:Party>
  </cac:{{ party.element }}>
  {%- endfor %}
  {%- if let Some(day) = supplied_on %}
  <cac:Delivery><cbc:ActualDeliveryDate>{{ day }}</cbc:ActualDeliveryDate></cac:Delivery>
  {%- endif %}
  <cac:PaymentTerms><cbc:Note>{{ payment }}</cbc:Note></cac:PaymentTerms>
  <cac:TaxTotal>
    {{ self.amount("TaxAmount", invoice.tax)|safe }}
    <cac:TaxSubtotal>
      {{ self.amount("TaxableAmount", self.net())|safe }}
      {{ self.amount("TaxAmount", invoice.tax)|safe }}
      <cac:TaxCategory>
        <cbc:ID>{{ tax_category }}</cbc:ID>
        <cbc:Percent>{{ invoice.vat_rate }}</cbc:Percent>
        {%- if invoice.vat_rate.thousandths() == 0 %}
        <cbc:TaxExemptionReason>{{ invoice.vat_exemption }}</cbc:TaxExemptionReason>
        {%- endif %}
        <cac:TaxScheme><cbc:ID>VAT</cbc:ID></cac:TaxScheme>
      </cac:TaxCategory>
    </cac:TaxSubtotal>
  </cac:TaxTotal>
  <cac:LegalMonetaryTotal>
    {{ self.amount("LineExtensionAmount", self.net())|safe }}
    {{ self.amount("TaxExclusiveAmount", self.net())|safe }}
    {{ self.amount("TaxInclusiveAmount", invoice.amount)|safe }}
    {{ self.amount("PrepaidAmount", invoice.amount)|safe }}
    {{ self.amount("PayableAmount", 0_i64)|safe }}
  </cac:LegalMonetaryTotal>
  {%- for line in lines %}
  <cac:{{ root }}Line>
    <cbc:ID>{{ loop.index }}</cbc:ID>
    <cbc:{{ quantity_element }} unitCode="C62">{% if line.net.is_negative() %}-1{% else %}1{% endif %}</cbc:{{ quantity_element }}>
    {{ self.amount("LineExtensionAmount", line.net)|safe }}
    <cac:Item>
      <cbc:Description>{{ line.description }}</cbc:Description>
      <cbc:Name>{{ line.name }}</cbc:Name>
      <cac:ClassifiedTaxCategory>
        <cbc:ID>{{ tax_category }}</cbc:ID>
        <cbc:Percent>{{ invoice.vat_rate }}</cbc:Percent>
        <cac:TaxScheme><cbc:ID>VAT</cbc:ID></cac:TaxScheme>
      </cac:ClassifiedTaxCategory>
    </cac:Item>
    <cac:Price>{{ self.amount("PriceAmount", line.net.abs())|safe }}</cac:Price>
  </cac:{{ root }}Line>
  {%- endfor %}
</{{ root }}>
